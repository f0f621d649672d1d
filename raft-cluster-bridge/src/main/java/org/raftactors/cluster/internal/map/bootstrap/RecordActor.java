package org.raftactors.cluster.internal.map.bootstrap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;

/**
 * Keeps the record of this node. Its persistence id names no node and no cluster, so that the
 * record of another one is found and seen to be that. After a failed write the parent gives up,
 * since a record may or may not be there.
 */
public final class RecordActor
    extends OwnJournal<RecordActor.Save, RecordEvent, List<RecordEvent>> {

  /**
   * Make an event durable.
   *
   * @param event the event
   */
  public record Save(RecordEvent event) {}

  /** The place of the record in the journal. */
  public static final String PERSISTENCE_ID = "raft-node";

  private final Runnable saved;
  private final Consumer<Throwable> unreadable;

  private RecordActor(
      String journal,
      String snapshots,
      Consumer<List<RecordEvent>> loaded,
      Runnable saved,
      Consumer<Throwable> unreadable) {
    super(PERSISTENCE_ID, journal, snapshots, loaded);
    this.saved = saved;
    this.unreadable = unreadable;
  }

  /**
   * The behavior.
   *
   * @param journal plugin id
   * @param snapshots plugin id
   * @param loaded told what was found, once
   * @param saved told after each save
   * @param unreadable told why nothing could be loaded, before the actor stops
   */
  public static Behavior<Save> create(
      String journal,
      String snapshots,
      Consumer<List<RecordEvent>> loaded,
      Runnable saved,
      Consumer<Throwable> unreadable) {
    return new RecordActor(journal, snapshots, loaded, saved, unreadable);
  }

  @Override
  protected RecordEvent eventOf(Save save) {
    return save.event();
  }

  @Override
  protected void saved() {
    saved.run();
  }

  @Override
  protected void unreadable(Throwable failure) {
    unreadable.accept(failure);
  }

  @Override
  public List<RecordEvent> emptyState() {
    return List.of();
  }

  @Override
  public EventHandler<List<RecordEvent>, RecordEvent> eventHandler() {
    return (events, event) -> {
      List<RecordEvent> more = new ArrayList<>(events);
      more.add(event);
      return List.copyOf(more);
    };
  }
}
