package org.raftactors.journal.connection;

import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.setup.Setup;

/** The clock and the randomness of the plugins, which a simulation replaces. */
public final class JournalSetup extends Setup {

  private static final JournalSetup REAL = new JournalSetup(System::nanoTime, UUID::randomUUID);

  private final LongSupplier nanoTime;
  private final Supplier<UUID> ids;

  /** Takes a monotonic clock, and a source of ids that no other process gives. */
  public JournalSetup(LongSupplier nanoTime, Supplier<UUID> ids) {
    this.nanoTime = nanoTime;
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

  /** Gives a new random id. */
  public UUID newId() {
    return ids.get();
  }
}
