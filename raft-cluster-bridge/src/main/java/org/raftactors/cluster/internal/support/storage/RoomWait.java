package org.raftactors.cluster.internal.support.storage;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.FullDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries a step of a node's start while a disk has no room for it, so that the node continues by
 * itself when there is room again. A store that has closed itself is waited for in the same way,
 * since a full disk has that effect.
 */
public final class RoomWait {

  private static final Logger LOG = LoggerFactory.getLogger(RoomWait.class);

  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration TELL_EVERY = Duration.ofMinutes(1);

  /** An attempt may write gigabytes before it fails, so the pause is this many times as long. */
  private static final int PAUSE_FACTOR = 4;

  private final ProcessEnvironment process;
  private final BooleanSupplier stopping;
  private final Consumer<String> waitsFor;

  /**
   * Creates a wait.
   *
   * @param stopping returns true once the node is to stop
   * @param waitsFor is told the reason for the wait, and an empty text when the wait has ended
   */
  public RoomWait(ProcessEnvironment process, BooleanSupplier stopping, Consumer<String> waitsFor) {
    this.process = process;
    this.stopping = stopping;
    this.waitsFor = waitsFor;
  }

  /**
   * Blocks until the step has succeeded. Throws what the step has thrown if that has another cause,
   * or if the node stops.
   *
   * @param purpose continues the words "it waits for room", as in "to write a file"
   */
  public <T> T retry(String purpose, Supplier<T> step) {
    long nextLine = process.nanoTime();
    try {
      while (true) {
        long begin = process.nanoTime();
        try {
          return step.get();
        } catch (RuntimeException e) {
          String reason = reasonIn(e, purpose).orElseThrow(() -> e);
          waitsFor.accept(reason);
          if (begin - nextLine >= 0) {
            LOG.error("the node has not started yet: {}", reason);
            nextLine = begin + TELL_EVERY.toNanos();
          }
          pause(PAUSE_FACTOR * (process.nanoTime() - begin), e);
        }
      }
    } finally {
      waitsFor.accept("");
    }
  }

  private static Optional<String> reasonIn(RuntimeException failure, String purpose) {
    if (PassingFailure.isIn(failure)) {
      Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
      return Optional.of("it waits for its store %s: %s".formatted(purpose, cause.getMessage()));
    }
    return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
        .filter(IOException.class::isInstance)
        .map(cause -> String.valueOf(cause.getMessage()))
        .filter(FullDisk::isNamedIn)
        .findFirst()
        .map(message -> "it waits for room %s: %s".formatted(purpose, message));
  }

  private void pause(long nanos, RuntimeException failure) {
    long begin = process.nanoTime();
    try {
      do {
        process.sleep(PAUSE);
        if (stopping.getAsBoolean()) {
          throw failure;
        }
      } while (process.nanoTime() - begin < nanos);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure;
    }
  }
}
