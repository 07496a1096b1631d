// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Command;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisClientType;
import io.vertx.redis.client.RedisOptions;
import io.vertx.redis.client.Request;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.redisson.Redisson;
import org.redisson.api.BatchOptions;
import org.redisson.api.RLock;
import org.redisson.client.RedisException;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisOperations;
import org.springframework.data.redis.core.SessionCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.Response;

/** The application for the libraries of Java. lab.clients describes its arguments and its output. */
public class Application {
  static final int POP_S = 2;

  /** Each client is one connection that stays open, or with `MasterReplica` one that follows the topology. */
  static Supplier<Client> lettuce(List<String> sentinels, String name, boolean followsTopology) {
    var uri = RedisURI.create("redis-sentinel://" + String.join(",", sentinels) + "#" + name);
    var library = RedisClient.create(uri);
    return () -> {
      var connection = followsTopology ? MasterReplica.connect(library, StringCodec.UTF8, uri) : library.connect();
      return new Client() {
        public void single(String key, String element) {
          connection.sync().rpush(key, element);
        }

        public CompletionStage<?> unawaited(String key, String element) {
          return connection.async().rpush(key, element);
        }

        public void pipeline(String key, List<String> elements) {
          var replies = elements.stream().map(it -> connection.async().rpush(key, it)).toArray(RedisFuture[]::new);
          if (!LettuceFutures.awaitAll(connection.getTimeout(), replies)) throw new IllegalStateException("timed out");
        }

        public void transaction(String key, List<String> elements) {
          var commands = connection.sync();
          commands.multi();
          elements.forEach(it -> commands.rpush(key, it));
          var result = commands.exec();
          if (result.wasDiscarded()) throw new IllegalStateException("the transaction was discarded");
          for (Object reply : result) if (reply instanceof RuntimeException error) throw error;
        }

        public String pop(String key) {
          var reply = connection.sync().blpop(POP_S, key);
          return reply == null ? null : reply.getValue();
        }
      };
    };
  }

  /** The same library in a cluster, for single writes. */
  static Supplier<Client> lettuceCluster(List<String> nodes) {
    var library = RedisClusterClient.create(nodes.stream().map(it -> RedisURI.create("redis://" + it)).toList());
    return () -> {
      var connection = library.connect();
      return (key, element) -> connection.sync().rpush(key, element);
    };
  }

  /** Single writes share a connection. Every other call opens one of its own. */
  static Client spring(List<String> sentinels, String name) {
    var factory = new LettuceConnectionFactory(new RedisSentinelConfiguration(name, new LinkedHashSet<>(sentinels)));
    factory.afterPropertiesSet();
    var template = new StringRedisTemplate(factory);
    return new Client() {
      public void single(String key, String element) {
        template.opsForList().rightPush(key, element);
      }

      public void pipeline(String key, List<String> elements) {
        template.executePipelined(session(key, elements, false));
      }

      public void transaction(String key, List<String> elements) {
        if (template.execute(session(key, elements, true)).size() != elements.size()) {
          throw new IllegalStateException("the transaction was discarded");
        }
      }

      public String pop(String key) {
        return template.opsForList().leftPop(key, Duration.ofSeconds(POP_S));
      }

      SessionCallback<List<Object>> session(String key, List<String> elements, boolean atomic) {
        return new SessionCallback<>() {
          @SuppressWarnings("unchecked")
          public <K, V> List<Object> execute(RedisOperations<K, V> operations) {
            if (atomic) operations.multi();
            elements.forEach(it -> operations.opsForList().rightPush((K) key, (V) it));
            return atomic ? operations.exec() : null;
          }
        };
      }
    };
  }

  static Client jedis(List<String> sentinels, String name) {
    var addresses = new LinkedHashSet<>(sentinels.stream().map(HostAndPort::from).toList());
    var client = RedisSentinelClient.builder().masterName(name).sentinels(addresses).build();
    return new Client() {
      public void single(String key, String element) {
        client.rpush(key, element);
      }

      public void pipeline(String key, List<String> elements) {
        try (var pipeline = client.pipelined()) {
          var replies = elements.stream().map(it -> pipeline.rpush(key, it)).toList();
          pipeline.sync();
          replies.forEach(Response::get);
        }
      }

      public void transaction(String key, List<String> elements) {
        try (var transaction = client.multi()) {
          var replies = elements.stream().map(it -> transaction.rpush(key, it)).toList();
          transaction.exec();
          replies.forEach(Response::get);
        }
      }

      public String pop(String key) {
        var reply = client.blpop(POP_S, key);
        return reply == null ? null : reply.get(1);
      }
    };
  }

  static Client vertx(List<String> sentinels, String name) {
    var options = new RedisOptions().setType(RedisClientType.SENTINEL).setMasterName(name);
    sentinels.forEach(it -> options.addConnectionString("redis://" + it));
    var client = Redis.createClient(Vertx.vertx(), options);
    return (key, element) -> client.send(Request.cmd(Command.RPUSH, key, element)).toCompletionStage().toCompletableFuture().get();
  }

  /** As docs/reference/clients.md advises. */
  static void release(RLock lock) {
    for (int attempt = 0; attempt < 10 && lock.isHeldByCurrentThread(); attempt++) {
      try { lock.unlock(); } catch (RedisException refused) { /* check again */ }
    }
  }

  /** An application has one instance, with dozens of connections. So all lanes share it. */
  static Supplier<Client> redisson(List<String> sentinels, String name) {
    var config = new Config().setCodec(org.redisson.client.codec.StringCodec.INSTANCE);
    var servers = config.useSentinelServers().setMasterName(name);
    sentinels.forEach(it -> servers.addSentinelAddress("redis://" + it));
    var client = Redisson.create(config);
    return () -> new Client() {
      public void single(String key, String element) {
        client.getList(key).add(element);
      }

      public void pipeline(String key, List<String> elements) {
        batch(key, elements, BatchOptions.ExecutionMode.IN_MEMORY);
      }

      public void transaction(String key, List<String> elements) {
        batch(key, elements, BatchOptions.ExecutionMode.IN_MEMORY_ATOMIC);
      }

      public String pop(String key) throws InterruptedException {
        return client.<String>getBlockingQueue(key).poll(POP_S, TimeUnit.SECONDS);
      }

      public void lock(int holdMs) throws Exception {
        var lock = client.getLock("redisson-lock" + System.getenv("LAB_SETTINGS"));
        if (System.getenv("LAB_SETTINGS").contains("release_all")) {
          try {
            lock.lock();
            if (lock.getHoldCount() > 1) throw new Stopped("a hold was left behind");
            Thread.sleep(holdMs);
          } finally {
            release(lock);
          }
          return;
        }
        lock.lock();
        int holds;
        try {
          holds = lock.getHoldCount();
          Thread.sleep(holdMs);
        } finally {
          lock.unlock();
        }
        if (holds > 1) {
          lock.forceUnlock();
          throw new Stopped("no other thread would get the lock: its hold count is " + holds);
        }
      }

      void batch(String key, List<String> elements, BatchOptions.ExecutionMode mode) {
        var batch = client.createBatch(BatchOptions.defaults().executionMode(mode));
        elements.forEach(it -> batch.getList(key).addAsync(it));
        batch.execute();
      }
    };
  }

  public static void main(String[] words) {
    var sentinels = List.of(words[1].split(","));
    var name = words[2];
    Supplier<Client> connect = switch (words[0]) {
      case "lettuce" -> lettuce(sentinels, name, false);
      case "lettuce-master-replica" -> lettuce(sentinels, name, true);
      case "lettuce-cluster" -> lettuceCluster(sentinels);
      case "spring" -> () -> spring(sentinels, name);
      case "jedis" -> () -> jedis(sentinels, name);
      case "vertx" -> () -> vertx(sentinels, name);
      default -> redisson(sentinels, name);
    };
    Lanes.start(words, connect);
  }
}
