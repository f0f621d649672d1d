package org.raftactors.examples.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.SessionExpiredException;

/**
 * One session for the requests of all clients of a node. They expect no order among each other, so
 * a new session can take the place of an expired one. Thread-safe; nothing of it is durable.
 */
final class SharedSession {

  private final RaftClient<KvCommand, KvQuery, KvResult> client;
  private RaftSession<KvCommand, KvResult> session;

  SharedSession(RaftClient<KvCommand, KvQuery, KvResult> client) {
    this.client = client;
    this.session = client.session();
  }

  /** Returns a session that is not known to have expired. */
  synchronized RaftSession<KvCommand, KvResult> current() {
    if (session.isExpired()) {
      session.close();
      session = client.session();
    }
    return session;
  }

  /** Proposes a command. One that an expired session has refused goes to the next session. */
  CompletionStage<ProposalResult<KvResult>> propose(KvCommand command, Duration within) {
    long began = System.nanoTime();
    return current()
        .propose(command.key(), command, within)
        .exceptionallyCompose(
            failure -> {
              Duration left = within.minusNanos(System.nanoTime() - began);
              return Answers.cause(failure) instanceof SessionExpiredException
                      && left.toMillis() > 0
                  ? current().propose(command.key(), command, left)
                  : CompletableFuture.failedStage(failure);
            });
  }
}
