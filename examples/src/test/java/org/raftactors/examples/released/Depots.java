package org.raftactors.examples.released;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * A recording machine with the default codecs, as users of release 0.6.0 have written it. It is
 * never changed. Depots ship parcels to each other. A depot that is not open has no rows, and
 * refuses parcels.
 */
final class Depots implements DiskMachine<Depots.Command, String, Depots.Shelf> {

  sealed interface Command {
    String depot();
  }

  record Open(String depot) implements Command {}

  record Close(String depot) implements Command {}

  record Ship(String depot, String to, Parcel parcel) implements Command {}

  record Receive(String depot, Parcel parcel) implements Command {}

  /** Changes nothing, but makes the log longer. */
  record Note(String depot, String text) implements Command {}

  /** Runs until it is aborted, or until its node has stopped. */
  record Hang(String depot, boolean heedsInterrupt) implements Command {}

  enum Speed {
    SLOW,
    FAST
  }

  sealed interface Wrapping {}

  record Box(int litres) implements Wrapping {}

  record Envelope() implements Wrapping {}

  record Parcel(
      String name,
      UUID id,
      BigDecimal price,
      double kilograms,
      Instant packedAt,
      LocalDate dueOn,
      Duration keeps,
      Speed speed,
      List<Wrapping> wrappings,
      Map<String, Long> contents,
      Optional<String> greeting,
      Optional<String> insurer) {

    /** Returns a parcel whose other fields have the types that users commonly store. */
    static Parcel named(String name) {
      return new Parcel(
          name,
          UUID.fromString("123e4567-e89b-42d3-a456-426614174000"),
          new BigDecimal("12.50"),
          0.1,
          Instant.parse("2025-03-01T14:05:00.123456789Z"),
          LocalDate.of(2025, 3, 4),
          Duration.ofMillis(90_001),
          Speed.FAST,
          List.of(new Box(3), new Envelope()),
          Map.of("screws", 5_000_000_000L),
          Optional.of("Grüße"),
          Optional.empty());
    }
  }

  record Shelf(List<Parcel> parcels) {
    static Shelf with(String... names) {
      return new Shelf(List.of(names).stream().map(Parcel::named).toList());
    }
  }

  static final Codecs<Command, String, Shelf> CODECS =
      Codecs.of(Command.class, String.class, Shelf.class).withKeys(Command::depot, depot -> depot);

  private final Semaphore stopped = new Semaphore(0);

  /** Ends a hanging command, so that the store can close. */
  void nodeHasStopped() {
    stopped.release();
  }

  @Override
  public Shelf apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.depot());
    if (command instanceof Open) {
      rows.put("shelf", Shelf.class, query(command.depot(), state));
    } else if (command instanceof Close) {
      rows.delete("shelf");
    } else if (command instanceof Ship it) {
      rows.send(new Receive(it.to(), it.parcel()));
    } else if (command instanceof Receive it) {
      var parcels = new ArrayList<>(rows.get("shelf", Shelf.class).orElseThrow().parcels());
      parcels.add(it.parcel());
      rows.put("shelf", Shelf.class, new Shelf(parcels));
    } else if (command instanceof Hang it) {
      hang(it.heedsInterrupt());
    }
    return query(command.depot(), state);
  }

  private void hang(boolean heedsInterrupt) {
    if (!heedsInterrupt) {
      stopped.acquireUninterruptibly();
      return;
    }
    try {
      stopped.acquire();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Shelf query(String depot, DiskState state) {
    return state.of(depot).get("shelf", Shelf.class).orElse(Shelf.with());
  }
}
