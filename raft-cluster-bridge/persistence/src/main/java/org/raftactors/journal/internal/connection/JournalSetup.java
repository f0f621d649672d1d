package org.raftactors.journal.internal.connection;

import java.time.Duration;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.setup.Setup;

/** The clock and the randomness of the plugins, which a simulation replaces. */
public final class JournalSetup extends Setup {

  private static final JournalSetup REAL = new JournalSetup(System::nanoTime, UUID::randomUUID);

  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final Supplier<UUID> ids;
  private final Duration longestSave;

  /** Takes a monotonic clock, and a source of ids that no other process gives. */
  public JournalSetup(LongSupplier nanoTime, Supplier<UUID> ids) {
    this(nanoTime, System::currentTimeMillis, ids, Duration.ofHours(1));
  }

  /** Also takes a wall clock, and a shorter {@link #longestSave}. */
  public JournalSetup(
      LongSupplier nanoTime, LongSupplier wallMillis, Supplier<UUID> ids, Duration longestSave) {
    this.longestSave = longestSave;
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.ids = ids;
  }

  /** Gives the setup of an actor system, which by default uses the JDK. */
  public static JournalSetup of(ClassicActorSystemProvider system) {
    return system.classicSystem().settings().setup().get(JournalSetup.class).orElse(REAL);
  }

  /** Reads the monotonic clock. */
  public long nanoTime() {
    return nanoTime.getAsLong();
  }

  /** Reads the wall clock. */
  public long currentTimeMillis() {
    return wallMillis.getAsLong();
  }

  /** Gives a new random id. */
  public UUID newId() {
    return ids.get();
  }

  /** Gives the time after which an unfinished save of a snapshot counts as abandoned. */
  Duration longestSave() {
    return longestSave;
  }
}
