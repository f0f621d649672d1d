package org.raftactors.cluster.internal.map.bootstrap;

import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.RecoveryFailed;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.raftactors.persistence.rocksdb.internal.RocksDbWriteHints;

/**
 * Something that a node writes down about itself, in the same store as the logs of its partitions:
 * they are lost together or not at all. Each command is an event, durable when {@link #saved} runs.
 * A failed write stops the actor.
 *
 * @param <C> commands
 * @param <E> events
 * @param <S> all that was written down
 */
public abstract class OwnJournal<C, E, S> extends EventSourcedBehavior<C, E, S> {

  private final String journal;
  private final String snapshots;
  private final Consumer<S> loaded;

  /**
   * Reads what there is.
   *
   * @param persistenceId its place in the journal
   * @param journal plugin id
   * @param snapshots plugin id
   * @param loaded told what was found, once
   */
  protected OwnJournal(String persistenceId, String journal, String snapshots, Consumer<S> loaded) {
    super(PersistenceId.ofUniqueId(persistenceId));
    this.journal = journal;
    this.snapshots = snapshots;
    this.loaded = loaded;
  }

  protected abstract E eventOf(C command);

  protected abstract void saved();

  /**
   * Tells whether other nodes will rely on an event. It then counts as saved only when the store's
   * high-water mark covers it, so it cannot be the unreadable end that a power cut leaves.
   */
  protected boolean mustNotBeCutOff(E event) {
    return true;
  }

  /** Nothing could be loaded; the actor stops. */
  protected void unreadable(Throwable failure) {}

  @Override
  public final String journalPluginId() {
    return journal;
  }

  @Override
  public final String snapshotPluginId() {
    return snapshots;
  }

  @Override
  public final CommandHandler<C, E, S> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onAnyCommand(command -> Effect().persist(eventOf(command)).thenRun(this::saved));
  }

  /** These events are few and small: they may use the last room on the disk, as votes do. */
  @Override
  public final Set<String> tagsFor(E event) {
    return mustNotBeCutOff(event)
        ? Set.of(RocksDbWriteHints.RESERVED, RocksDbWriteHints.MARKED)
        : Set.of(RocksDbWriteHints.RESERVED);
  }

  @Override
  public final SignalHandler<S> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), loaded)
        .onSignal(RecoveryFailed.class, (state, failed) -> unreadable(failed.getFailure()))
        .build();
  }
}
