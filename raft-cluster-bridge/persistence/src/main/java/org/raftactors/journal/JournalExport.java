package org.raftactors.journal;

import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.journal.internal.moving.Move;

/**
 * Copies the events, newest snapshots and durable states of the replicated journal to other
 * plugins, with their tags, and compares the two sides. This is the way back from a {@link
 * JournalImport}.
 *
 * <p>The target may be empty, or be the database from which the journal was imported. What the
 * application has deleted since then is deleted there, too. Each run goes on after what is stored,
 * so a run may crash at any time. No application may write to the target meanwhile.
 *
 * <p>The methods change this object and return it. It is not thread-safe.
 *
 * <p>The export needs no ids and no taggers, because the replicated journal has both. Most plugins
 * give the exported events and snapshots new times. Stores accept only the next revision, so the
 * export writes a durable state once for each revision that the target lacks. A journal remembers
 * only the sequence numbers that it has stored. For an entity without events, the export therefore
 * writes a placeholder event with the highest number, and deletes it at once.
 */
public final class JournalExport {

  private final Move move;

  private JournalExport(Move move) {
    this.move = move;
  }

  /**
   * Prepares an export.
   *
   * @param system an actor system that uses the replicated journal, and has the serializers of the
   *     application
   * @param newPlugins the plugins to write
   * @return the export, which has not started
   * @throws IllegalArgumentException if the id of a journal or store leads to the replicated
   *     journal of {@code system}, also through a redirection in the settings
   */
  public static JournalExport to(ClassicActorSystemProvider system, OtherPlugins newPlugins) {
    return new JournalExport(new Move(system, newPlugins.now()));
  }

  /**
   * Sets how many ids are moved at once, each on a thread of its own. The default is 16.
   *
   * @param ids a number from 1 to 256
   * @return this object
   */
  public JournalExport parallelism(int ids) {
    move.parallelism(ids);
    return this;
  }

  /**
   * Limits the export to some ids. The other ids are neither copied nor compared.
   *
   * @param ids tells whether a persistence id takes part
   * @return this object
   */
  public JournalExport only(Predicate<String> ids) {
    move.only(ids);
    return this;
  }

  /**
   * Compares only the events that this run copies, and the last event before them. Snapshots,
   * durable states and highest numbers are still compared. This shortens the last run, after an
   * earlier run has compared all events.
   *
   * @return this object
   */
  public JournalExport compareOnlyNewEvents() {
    move.compareOnlyNewEvents();
    return this;
  }

  /**
   * Sets a listener for the progress, which is also logged every ten seconds.
   *
   * @param listener is called on the thread of {@link #run}: once the ids are listed, every second,
   *     and at the end. If it throws, the export stops
   * @return this object
   */
  public JournalExport onProgress(Consumer<MoveReport> listener) {
    move.onProgress(listener);
    return this;
  }

  /**
   * Copies what the target lacks, compares both sides, and logs the report. The call blocks, so
   * make it from a main thread and not from an actor. A problem with one id does not stop the
   * others.
   *
   * @return the report; check {@link MoveReport#matches}
   * @throws IllegalArgumentException if a plugin is unknown or has unsuitable settings
   * @throws JournalException if the ids cannot be listed, if there are none, or if 20 ids in a row
   *     have failed
   * @throws java.util.concurrent.CancellationException if the thread is interrupted
   */
  public MoveReport run() {
    return move.runExport();
  }
}
