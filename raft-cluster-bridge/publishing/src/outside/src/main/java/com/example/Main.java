package com.example;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.Version;

/**
 * Takes a data directory, the first of three ports, and the parts to run: {@code journal}, {@code
 * machine} or both. It exits with 0 if everything works.
 */
public final class Main {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private Main() {}

  public static void main(String[] args) {
    System.out.printf("Pekko %s on JDK %d%n", Version.current(), Runtime.version().feature());
    int status = 1;
    try {
      if (List.of(args).contains("journal")) {
        Journal.run(Path.of(args[0]), Integer.parseInt(args[1]));
      }
      if (List.of(args).contains("machine")) {
        Balances.run();
      }
      status = 0;
    } catch (Throwable e) {
      e.printStackTrace();
    }
    Runtime.getRuntime().halt(status);
  }

  static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  static void until(Callable<Boolean> condition) throws Exception {
    long start = System.nanoTime();
    while (!condition.call()) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new TimeoutException("The condition did not hold within " + PATIENCE);
      }
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  static void expect(String what, Object expected, Object found) {
    if (!expected.equals(found)) {
      throw new AssertionError(what + " is " + found + " instead of " + expected);
    }
    System.out.println("Checked " + what);
  }
}
