package org.raftactors.cluster.nodesim.clients;

import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.nodesim.judges.Linearizability.Request;
import org.raftactors.cluster.nodesim.machine.Caller;
import org.raftactors.testkit.linearizability.History;

/**
 * A write that several calls may ask for, such as a request with an id. A rejection speaks only for
 * its own call, so the write is forbidden before the first call and while all calls are rejected.
 */
final class Attempts {

  private final Calls calls;
  private final String key;
  private final String entry;
  private History.@Nullable Call<Request, String> write;
  private int unrejected;
  private boolean acknowledged;

  Attempts(Calls calls, String key, String entry) {
    this.calls = calls;
    this.key = key;
    this.entry = entry;
    calls.chronicle.forbid(entry, "nobody has asked for it");
  }

  /** Makes one more call, and passes its outcome on. */
  <T> void send(
      Caller at,
      Supplier<CompletionStage<ProposalResult<T>>> request,
      Consumer<@Nullable ProposalResult<T>> then) {
    unrejected++;
    calls.chronicle.allow(entry);
    if (write == null) {
      write = calls.linearizability.invoke(new Request(key, entry));
    }
    calls.judge(
        calls.call(at, entry, request),
        result -> {
          if (result instanceof ProposalResult.Rejected<T> && --unrejected == 0) {
            calls.world.count("all attempts rejected");
            calls.chronicle.forbid(entry, "each attempt was rejected");
          }
          calls.demandKeptResult(entry, result);
          then.accept(result);
        });
  }

  /** Notes that a call has reported the result of the write. */
  void applied(String result) {
    calls.chronicle.acknowledged(entry, result);
    if (write != null && !acknowledged) {
      acknowledged = true;
      write.complete(calls.world.now(), result);
    }
  }
}
