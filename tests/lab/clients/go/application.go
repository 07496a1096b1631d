// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

// The application for go-redis, rueidis and valkey-go. lab.clients describes its arguments and its output.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis"
	"github.com/valkey-io/valkey-go"
)

const (
	popTimeout = 2 * time.Second
	rest       = 50 * time.Millisecond
)

// A client makes the calls of one library. pop returns nothing if no element came in time.
type client interface {
	push(call, key string, elements []string) error
	pop(key string) (string, error)
}

type goRedis struct{ *redis.Client }

func (c goRedis) push(call, key string, elements []string) (err error) {
	ctx := context.Background()
	all := func(pipeline redis.Pipeliner) error {
		for _, element := range elements {
			pipeline.RPush(ctx, key, element)
		}
		return nil
	}
	switch call {
	case "pipeline":
		_, err = c.Pipelined(ctx, all)
	case "transaction":
		_, err = c.TxPipelined(ctx, all)
	default:
		err = c.RPush(ctx, key, elements[0]).Err()
	}
	return err
}

func (c goRedis) pop(key string) (string, error) {
	reply, err := c.BLPop(context.Background(), popTimeout, key).Result()
	if errors.Is(err, redis.Nil) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return reply[1], nil
}

type rueidisClient struct{ rueidis.Client }

func (c rueidisClient) push(call, key string, elements []string) error {
	var commands rueidis.Commands
	for _, element := range elements {
		commands = append(commands, c.B().Rpush().Key(key).Element(element).Build())
	}
	if call == "transaction" {
		commands = append(append(rueidis.Commands{c.B().Multi().Build()}, commands...), c.B().Exec().Build())
	}
	for _, reply := range c.DoMulti(context.Background(), commands...) {
		if err := reply.Error(); err != nil {
			return err
		}
	}
	return nil
}

func (c rueidisClient) pop(key string) (string, error) {
	reply, err := c.Do(context.Background(), c.B().Blpop().Key(key).Timeout(popTimeout.Seconds()).Build()).AsStrSlice()
	if rueidis.IsRedisNil(err) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return reply[1], nil
}

type valkeyClient struct{ valkey.Client }

func (c valkeyClient) push(call, key string, elements []string) (err error) {
	commands := valkey.Commands{c.B().Rpush().Key(key).Element(elements...).Build()}
	if call == "transaction" {
		commands = valkey.Commands{c.B().Multi().Build(), commands[0], c.B().Exec().Build()}
	}
	for _, reply := range c.DoMulti(context.Background(), commands...) {
		err = cmp.Or(err, reply.Error())
	}
	return err
}

func (valkeyClient) pop(string) (string, error) {
	return "", errors.ErrUnsupported
}

func connect(library string, sentinels []string, name string) client {
	if library == "go-redis" {
		return goRedis{redis.NewFailoverClient(&redis.FailoverOptions{MasterName: name, SentinelAddrs: sentinels})}
	}
	if library == "valkey-go" {
		connected, err := valkey.NewClient(valkey.ClientOption{InitAddress: sentinels, Sentinel: valkey.SentinelOption{MasterSet: name}})
		if err != nil {
			panic(err)
		}
		return valkeyClient{connected}
	}
	options := rueidis.ClientOption{InitAddress: sentinels, Sentinel: rueidis.SentinelOption{MasterSet: name}}
	connected, err := rueidis.NewClient(options)
	if err != nil {
		panic(err)
	}
	return rueidisClient{connected}
}

type lane struct {
	call, key string
	pause     time.Duration
	writes    int
	client    client
}

func (l lane) wait() time.Duration {
	return l.pause - time.Duration(time.Now().UnixNano())%l.pause
}

// once returns what is to be printed of the call, or nothing.
func (l lane) once(number int) (string, error) {
	if l.call == "pop" {
		element, err := l.client.pop(l.key)
		if element == "" {
			return "", err
		}
		return "got\t" + element, nil
	}
	elements := make([]string, l.writes)
	for part := range elements {
		elements[part] = fmt.Sprintf("%d.%d", number, part)
	}
	return "ok", l.client.push(l.call, l.key, elements)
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
	clients := map[string]client{}
	for _, text := range os.Args[6:] {
		words := strings.Split(text, ":")
		if clients[words[3]] == nil {
			clients[words[3]] = connect(os.Args[1], strings.Split(sentinels, ","), name)
		}
		pause := time.Duration(integer(words[1])) * time.Millisecond
		go lane{words[0], words[4], pause, integer(words[2]), clients[words[3]]}.run(goFile, first)
	}
	select {}
}
