<?php
// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

// The application for the libraries of PHP, with one lane. lab.clients describes its arguments and its output.

const POP_S = 2;
const REST_MS = 50;

[, $driver, $servers, $name, $goFile, $first, $lane] = $argv;
[$call, $pauseMs, $writes, , $key] = explode(':', $lane);
$sentinels = explode(',', $servers);

function predis(array $sentinels, string $name): Predis\Client
{
    require_once 'Predis/autoload.php';
    $addresses = array_map(fn ($address) => "tcp://$address", $sentinels);
    return new Predis\Client($addresses, ['replication' => 'sentinel', 'service' => $name]);
}

function phpredis(array $sentinels, string $name): Redis
{
    [$host, $port] = explode(':', $sentinels[0]);
    $master = (new RedisSentinel($host, (int) $port))->getMasterAddrByName($name);
    $client = new Redis();
    $client->connect($master[0], (int) $master[1]);
    return $client;
}

/** Returns what is to be printed of the call, or null. */
function once(Redis|Predis\Client $client, string $call, string $key, int $number, int $writes): ?string
{
    if ($call === 'pop') {
        $reply = $client->blpop([$key], POP_S);
    } elseif ($call === 'single') {
        $reply = $client->rpush($key, "$number.0");
    } else {
        $batch = match (true) {
            $client instanceof Redis => $client->multi($call === 'pipeline' ? Redis::PIPELINE : Redis::MULTI),
            default => $client->pipeline(['atomic' => $call === 'transaction']),
        };
        for ($part = 0; $part < $writes; $part++) {
            $batch->rpush($key, "$number.$part");
        }
        $reply = $client instanceof Redis ? $batch->exec() : $batch->execute();
    }
    if (in_array(false, (array) $reply, true)) {
        throw new RuntimeException($client->getLastError() ?? 'no answer');
    }
    return $call === 'pop' ? ($reply ? "got\t$reply[1]" : null) : 'ok';
}

error_reporting(E_ALL & ~E_DEPRECATED & ~E_WARNING & ~E_NOTICE);
$nowMs = fn () => (int) (microtime(true) * 1000);
$waitMs = fn () => $pauseMs - $nowMs() % $pauseMs;
$pops = $call === 'pop';
$client = null;
for ($number = (int) $first; ; $number++) {
    while (!$pops && !file_exists($goFile)) {
        usleep(1000 * max(REST_MS, $waitMs()));
    }
    [$beganMs, $failed] = [$nowMs(), false];
    try {
        $client ??= $driver($sentinels, $name);
        $said = once($client, $call, $key, $number, (int) $writes);
    } catch (Throwable $error) {
        [$said, $failed] = ["error\t" . get_class($error) . ': ' . preg_replace('/\s+/', ' ', $error->getMessage()), true];
        // phpredis does not follow Sentinel: the application has to ask again.
        try {
            $client = $driver === 'phpredis' ? null : $client;
            // The trace of the error holds the old client, too.
            unset($error);
        } catch (RedisException) {
            // A client that is dropped inside MULTI sends DISCARD, which fails on a closed connection.
        }
    }
    if ($said !== null) {
        echo $key . ($pops && $failed ? '!' : '') . "\t$number\t$beganMs\t{$nowMs()}\t$said\n";
    }
    if (!$pops || $failed) {
        usleep(1000 * $waitMs());
    }
}
