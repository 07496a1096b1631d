// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Runs the lanes of an application, each in a thread. lab.clients describes its arguments and its output. */
class Lanes {
  static final int REST_MS = 50;

  record Lane(String call, int pauseMs, int writes, String client, String key) {
    static Lane parse(String text) {
      var words = text.split(":");
      return new Lane(words[0], Integer.parseInt(words[1]), Integer.parseInt(words[2]), words[3], words[4]);
    }

    long waitMs() {
      return call.equals("unawaited") ? 1 : pauseMs - System.currentTimeMillis() % pauseMs;
    }

    /** Returns what is to be printed of the call, or null. */
    String once(Client client, long number) throws Exception {
      var elements = IntStream.range(0, writes).mapToObj(part -> number + "." + part).toList();
      switch (call) {
        case "single" -> client.single(key, elements.get(0));
        case "pipeline" -> client.pipeline(key, elements);
        case "transaction" -> client.transaction(key, elements);
        case "append" -> client.append(key, elements.get(0));
        case "lock" -> client.lock(pauseMs);
        case "unawaited" -> {
          long beganMs = System.currentTimeMillis();
          client.unawaited(key, elements.get(0))
              .whenComplete((reply, error) -> print(key, number, beganMs, error == null ? "ok" : describe(error)));
          return null;
        }
        default -> {
          var element = call.equals("pop") ? client.pop(key) : client.listen(key);
          return element == null ? null : "got\t" + element;
        }
      }
      return "ok";
    }

    void run(Client client, File go, long first) throws InterruptedException {
      boolean pops = call.equals("pop") || call.equals("listen");
      boolean failed = false;
      for (long number = first; ; number++) {
        if (!pops || failed) Thread.sleep(waitMs());
        while (!pops && !go.exists()) Thread.sleep(Math.max(REST_MS, waitMs()));
        long beganMs = System.currentTimeMillis();
        String said;
        try {
          said = once(client, number);
          failed = false;
        } catch (Exception error) {
          said = describe(error);
          failed = true;
        }
        if (said != null) print(pops && failed ? key + "!" : key, number, beganMs, said);
      }
    }
  }

  static void print(String key, long number, long beganMs, String said) {
    System.out.print(key + "\t" + number + "\t" + beganMs + "\t" + System.currentTimeMillis() + "\t" + said + "\n");
  }

  static String describe(Throwable error) {
    while (error.getCause() != null) error = error.getCause();
    var text = (error.getClass().getSimpleName() + ": " + error.getMessage()).replaceAll("\\s+", " ");
    return (error instanceof Client.Stopped ? "stopped\t" : "error\t") + text.substring(0, Math.min(text.length(), 300));
  }

  static void start(String[] words, Supplier<Client> connect) {
    Map<String, Client> clients = new HashMap<>();
    var threads = new ArrayList<Thread>();
    for (var text : List.of(words).subList(5, words.length)) {
      var lane = Lane.parse(text);
      var client = clients.computeIfAbsent(lane.client(), unused -> connect.get());
      threads.add(new Thread(() -> {
        try {
          lane.run(client, new File(words[3]), Long.parseLong(words[4]));
        } catch (InterruptedException error) {
          Thread.currentThread().interrupt();
        }
      }));
    }
    threads.forEach(Thread::start);
  }
}
