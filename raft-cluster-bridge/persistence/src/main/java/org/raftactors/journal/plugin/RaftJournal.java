package org.raftactors.journal.plugin;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.raftactors.journal.internal.connection.Connection;
import org.raftactors.journal.internal.pekko.UnrejectingJournal;
import org.raftactors.journal.internal.writing.Deletions;
import org.raftactors.journal.internal.writing.Instance;
import org.raftactors.journal.internal.writing.Outcomes;
import scala.concurrent.Future;

/**
 * The journal plugin. It rejects nothing, and only fails. After a rejection, a classic actor would
 * go on with a gap in its numbers, and could pass the fence after the events of another writer.
 */
public final class RaftJournal extends UnrejectingJournal {

  private final Connection connection = Connection.of(context().system());
  private final EventCalls calls = new EventCalls(connection);
  private final Replays replays = new Replays(connection);
  private final Deletions deletions = new Deletions(connection);
  private final AnswerOrder answers = new AnswerOrder();

  /** Pekko makes the plugin. */
  public RaftJournal() {}

  @Override
  protected Object notAdapted(Throwable cause) {
    return new EventCalls.NotAdapted(cause);
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    AtomicWrite first = writes.iterator().next();
    return answers.inOrder(
        context().sender(),
        NO_EVENTS.equals(first)
            ? Futures.successful(List.of())
            : Outcomes.of(
                () -> calls.write(writes, Instance.ofSender(context(), first.persistenceId())),
                done -> List.of()));
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
    return Outcomes.ofNothing(() -> deletions.ofEvents(id, to, Instance.ofSender(context(), id)));
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> consumer) {
    return Outcomes.ofNothing(() -> replays.replay(id, from, to, max, consumer));
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
    Instance caller = Instance.ofSender(context(), id);
    return Outcomes.of(
        () -> replays.highest(id, from + 1, caller),
        highest -> {
          caller.reached(highest);
          return highest;
        });
  }
}
