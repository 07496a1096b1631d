// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

// The application for go-redis. lab.clients describes its arguments and its output.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

const (
	popTimeout = 2 * time.Second
	rest       = 50 * time.Millisecond
)

type lane struct {
	call, key string
	pause     time.Duration
	writes    int
	client    *redis.Client
}

func (l lane) wait() time.Duration {
	return l.pause - time.Duration(time.Now().UnixNano())%l.pause
}

// once returns what is to be printed of the call, or nothing.
func (l lane) once(number int) (string, error) {
	ctx := context.Background()
	push := func(pipeline redis.Pipeliner) error {
		for part := range l.writes {
			pipeline.RPush(ctx, l.key, fmt.Sprintf("%d.%d", number, part))
		}
		return nil
	}
	switch l.call {
	case "single":
		return "ok", l.client.RPush(ctx, l.key, fmt.Sprintf("%d.0", number)).Err()
	case "pipeline":
		_, err := l.client.Pipelined(ctx, push)
		return "ok", err
	case "transaction":
		_, err := l.client.TxPipelined(ctx, push)
		return "ok", err
	}
	reply, err := l.client.BLPop(ctx, popTimeout, l.key).Result()
	if errors.Is(err, redis.Nil) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return "got\t" + reply[1], nil
}

func (l lane) run(goFile string, first int) {
	pops := l.call == "pop"
	for number := first; ; number++ {
		for !pops && !exists(goFile) {
			time.Sleep(max(rest, l.wait()))
		}
		began, key := time.Now(), l.key
		said, err := l.once(number)
		if err != nil {
			said = "error\t" + strings.Join(strings.Fields(err.Error()), " ")
			if pops {
				key += "!"
			}
		}
		if said != "" {
			fmt.Printf("%s\t%d\t%d\t%d\t%s\n", key, number, began.UnixMilli(), time.Now().UnixMilli(), said)
		}
		if !pops || err != nil {
			time.Sleep(l.wait())
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func integer(text string) int {
	value, err := strconv.Atoi(text)
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	sentinels, name, goFile, first := os.Args[2], os.Args[3], os.Args[4], integer(os.Args[5])
	clients := map[string]*redis.Client{}
	for _, text := range os.Args[6:] {
		words := strings.Split(text, ":")
		if clients[words[3]] == nil {
			options := redis.FailoverOptions{MasterName: name, SentinelAddrs: strings.Split(sentinels, ",")}
			clients[words[3]] = redis.NewFailoverClient(&options)
		}
		pause := time.Duration(integer(words[1])) * time.Millisecond
		go lane{words[0], words[4], pause, integer(words[2]), clients[words[3]]}.run(goFile, first)
	}
	select {}
}
