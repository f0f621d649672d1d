package org.raftactors.internal.offline.recovery;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionSettings;
import org.raftactors.internal.actor.log.JournalWriter;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Appends events to a journal that no actor runs on, for one thread that may block. Each event is
 * durable when its call returns; a crash leaves it written or not.
 */
public final class JournalAppender implements AutoCloseable {

  private final ProcessEnvironment process;
  private final String persistenceId;
  private final JournalWriter writer;

  /**
   * Opens a journal.
   *
   * @param system actor system of the journal
   * @param settings names the plugins
   * @param persistenceId of the events
   */
  public JournalAppender(ActorSystem<?> system, PartitionSettings settings, String persistenceId) {
    this.process = ProcessEnvironment.of(system);
    this.persistenceId = persistenceId;
    this.writer = new JournalWriter(system, settings, persistenceId, Set.of());
  }

  /**
   * Tells where the journal ended when it was opened.
   *
   * @return the sequence number of its last event then, 0 if it had none
   * @throws IOException if the journal fails
   */
  public long foundEvents() throws IOException {
    return await(writer.foundEvents());
  }

  /**
   * Appends an event.
   *
   * @param event of a type that has a serializer
   * @throws IOException if the journal fails; the event may be written or not
   */
  public void append(Object event) throws IOException {
    await(writer.append(event));
  }

  private long await(CompletableFuture<Long> answer) throws IOException {
    try {
      return process.join(answer);
    } catch (CompletionException e) {
      throw new IOException(
          "journal " + persistenceId + " cannot be written: " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    writer.stop();
  }
}
