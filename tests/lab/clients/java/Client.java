// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The calls that lab.clients describes. A library implements those of its works. */
interface Client {
  /** The application would not go on by itself. The client has done what an operator would, which saves the start of a JVM. */
  class Stopped extends Exception {
    Stopped(String why) {
      super(why);
    }
  }

  void single(String key, String element) throws Exception;

  default void pipeline(String key, List<String> elements) throws Exception {
    throw new UnsupportedOperationException();
  }

  default void transaction(String key, List<String> elements) throws Exception {
    throw new UnsupportedOperationException();
  }

  default CompletionStage<?> unawaited(String key, String element) throws Exception {
    throw new UnsupportedOperationException();
  }

  default void append(String key, String element) throws Exception {
    throw new UnsupportedOperationException();
  }

  default void lock(int holdMs) throws Exception {
    throw new UnsupportedOperationException();
  }

  /** Returns null if nothing came in time. */
  default String pop(String key) throws Exception {
    throw new UnsupportedOperationException();
  }

  /** Returns null if nothing came in time. */
  default String listen(String key) throws Exception {
    throw new UnsupportedOperationException();
  }
}
