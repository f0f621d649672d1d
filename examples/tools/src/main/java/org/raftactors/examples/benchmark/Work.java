package org.raftactors.examples.benchmark;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import org.raftactors.cluster.RequestId;

/**
 * A closed load, as the launcher orders it from a process.
 *
 * @param application the name of the application that gets it
 * @param what the kind of the requests
 * @param size a number whose meaning depends on that kind
 * @param window the number of requests in flight
 * @param millis the time for requests to random keys, or 0 for one request to each key
 * @param from the number of the first key
 * @param to the number after that of the last key
 */
record Work(String application, String what, long size, int window, int millis, int from, int to) {

  static final String WORD = "load";

  static Work parse(List<String> words) {
    int[] n = words.stream().skip(4).mapToInt(Integer::parseInt).toArray();
    return new Work(
        words.get(1), words.get(2), Long.parseLong(words.get(3)), n[0], n[1], n[2], n[3]);
  }

  List<?> words() {
    return List.of(WORD, application, what, size, window, millis, from, to);
  }

  /** Returns the part of one of several processes. */
  Work share(int process, int processes) {
    int callers = (window + processes - 1 - process) / processes;
    long keys = (long) to - from;
    int first = millis > 0 ? from : from + (int) (keys * process / processes);
    int end = millis > 0 ? to : from + (int) (keys * (process + 1) / processes);
    return new Work(application, what, size, callers, millis, first, end);
  }

  /** Sends the requests that a function makes for the numbers of keys, and returns the figures. */
  ObjectNode run(IntFunction<Callers.Request> requests) {
    long began = System.currentTimeMillis();
    Callers callers =
        millis > 0
            ? new Callers(Callers.during(Duration.ofMillis(millis)), _ -> requests.apply(any()))
            : new Callers(i -> from + i < to, i -> requests.apply(from + (int) i));
    return callers.run(window).put("began_ms", began);
  }

  int any() {
    return ThreadLocalRandom.current().nextInt(from, to);
  }

  static String account(int number) {
    return "account" + number;
  }

  /** Each account has its own weight in the sum of the money, so a misplaced cent shows, too. */
  static long weight(int number) {
    return 1L + number;
  }

  static RequestId newId() {
    return RequestId.of(WalletServer.newId(), "benchmark");
  }

  /** Returns bytes that nothing can compress. */
  static byte[] noise(int length) {
    byte[] bytes = new byte[length];
    ThreadLocalRandom.current().nextBytes(bytes);
    return bytes;
  }
}
