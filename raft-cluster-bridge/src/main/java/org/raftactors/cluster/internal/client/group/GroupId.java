package org.raftactors.cluster.internal.client.group;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.once.ExactlyOnceEnd;
import org.raftactors.cluster.internal.client.once.ExactlyOnceScope;
import org.raftactors.cluster.internal.client.once.ExactlyOnceSender;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;

/**
 * Reads the random id that tells a group from an earlier group of the same name. The first reading
 * creates it.
 *
 * <p>A group has no format level, so its id must consist of state that replicas of every release
 * keep in their logs and snapshots. That state is the record of a request id, which holds the log
 * index of the request's first copy. A reader sends a fixed set of requests in a random order. Each
 * cancels a timer that does not exist, and is remembered for a hundred years. The id is a hash of
 * their indexes. Later copies change no record, so all readers agree, even if they overlap or die.
 *
 * <p>Offsets of projections depend on the requests and on the hash, so neither ever changes.
 */
public final class GroupId {
  /** The smallest number of requests that have more orders than the hash has values. */
  private static final int REQUESTS = 13;

  /** The upper half of each request id, which is "group-id" in ASCII. */
  private static final long PREFIX = 0x67726f75702d6964L;

  private GroupId() {}

  /** Returns the id. The stage fails unless the group accepts writes. */
  public static CompletionStage<String> read(ClientHost group, ClientEngine engine) {
    List<Integer> order = new ArrayList<>();
    for (int number = 0; number < REQUESTS; number++) {
      order.add(engine.process().secureRandom().nextInt(number + 1), number);
    }
    ExactlyOnceSender sender = engine.sender(false);
    String[] indexes = new String[REQUESTS];
    CompletionStage<?> sent = completedStage(true);
    for (int number : order) {
      Id id = new Id(PREFIX, number);
      ExactlyOnceEntry request =
          new ExactlyOnceEntry.CancelTimer(0, id, id, ExactlyOnceEntry.MAX_DURATION_MILLIS);
      sent =
          sent.thenCompose(
              before ->
                  engine.submit(
                      sender,
                      ExactlyOnceScope.BY_KEY,
                      keys -> request,
                      0,
                      group.deadline(),
                      end -> indexes[number] = indexOf(end)));
    }
    return sent.thenApply(all -> Integer.toHexString(String.join(" ", indexes).hashCode()));
  }

  private static String indexOf(ExactlyOnceEnd end) {
    if (end instanceof ExactlyOnceEnd.Answered answer) {
      return Long.toString(answer.outcome().index());
    }
    throw new IllegalStateException("the group must accept writes to tell its id: " + end);
  }
}
