package org.raftactors.examples.embedding;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.SessionExpiredException;

// #renewing
/** Proposes through a session, and replaces the session when it has expired. Thread-safe. */
final class RenewingSession<C, R> {

  private final RaftClient<C, ?, R> client;
  private volatile RaftSession<C, R> session;

  RenewingSession(RaftClient<C, ?, R> client) {
    this.client = client;
    this.session = client.session();
  }

  CompletionStage<ProposalResult<R>> propose(String key, C command) {
    RaftSession<C, R> used = session;
    return used.propose(key, command)
        .exceptionallyCompose(
            failure -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              return cause instanceof SessionExpiredException
                  ? replace(used).propose(key, command) // the first attempt was not applied
                  : CompletableFuture.failedStage(failure);
            });
  }

  private synchronized RaftSession<C, R> replace(RaftSession<C, R> expired) {
    if (session.equals(expired)) {
      session = client.session();
    }
    return session;
  }
}
// #renewing
