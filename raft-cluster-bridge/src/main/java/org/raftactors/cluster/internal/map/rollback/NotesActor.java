package org.raftactors.cluster.internal.map.rollback;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.raftactors.cluster.internal.map.bootstrap.OwnJournal;

/**
 * Keeps the notes of this node. Each event holds all of them, so only the last one counts. After a
 * failed write the parent starts this actor again and repeats the write.
 */
public final class NotesActor extends OwnJournal<NotesActor.Save, NodeNotes, NodeNotes> {

  /**
   * Make notes durable.
   *
   * @param notes all of them
   */
  public record Save(NodeNotes notes) {}

  /** Their place in the journal. */
  public static final String PERSISTENCE_ID = "raft-node-notes";

  private final ActorContext<Save> context;
  private final LongConsumer saved;
  private List<StoreStart> starts = List.of();
  private boolean hasNewStart;

  private NotesActor(
      ActorContext<Save> context,
      String journal,
      String snapshots,
      Consumer<NodeNotes> loaded,
      LongConsumer saved) {
    super(PERSISTENCE_ID, journal, snapshots, loaded);
    this.context = context;
    this.saved = saved;
  }

  /**
   * The behavior.
   *
   * @param journal plugin id
   * @param snapshots plugin id
   * @param loaded told what was found, once
   * @param saved told the sequence number after each save
   */
  public static Behavior<Save> create(
      String journal, String snapshots, Consumer<NodeNotes> loaded, LongConsumer saved) {
    return Behaviors.setup(context -> new NotesActor(context, journal, snapshots, loaded, saved));
  }

  @Override
  protected NodeNotes eventOf(Save save) {
    hasNewStart = !save.notes().starts().equals(starts);
    starts = save.notes().starts();
    return save.notes();
  }

  /** Other nodes are told of starts, and would take a store that lacks one for an older copy. */
  @Override
  protected boolean mustNotBeCutOff(NodeNotes notes) {
    return hasNewStart;
  }

  @Override
  protected void saved() {
    saved.accept(lastSequenceNumber(context));
  }

  @Override
  public NodeNotes emptyState() {
    return NodeNotes.NONE;
  }

  @Override
  public EventHandler<NodeNotes, NodeNotes> eventHandler() {
    return (before, notes) -> notes;
  }
}
