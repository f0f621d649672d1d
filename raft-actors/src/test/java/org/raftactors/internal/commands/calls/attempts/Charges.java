package org.raftactors.internal.commands.calls.attempts;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallKind;

/** A node in virtual time, with one kind of call whose provider a test chooses. */
final class Charges {

  static final String CHARGE = "charge";

  record Try(String key, String id, long millis) {}

  final VirtualCalls time = new VirtualCalls();
  final Attempts attempts = new Attempts(time);
  final List<Try> tries = new ArrayList<>();
  Function<String, CompletionStage<?>> provider = CompletableFuture::completedFuture;

  FakePartition partition(int number) {
    return partition(number, kind -> kind);
  }

  /** Makes a partition of the node, whose kind has the default limits before the change. */
  FakePartition partition(int number, UnaryOperator<CallKind> change) {
    CallKind.Handler handler =
        (call, request) -> {
          tries.add(new Try(call.key(), call.id(), time.nanos() / 1_000_000));
          return provider.apply(call.key());
        };
    var kind =
        new CallKind(CHARGE, String.class, PlainCodecs.TEXT, handler, 16, Duration.ofSeconds(30));
    var partition = new FakePartition(attempts, number, change.apply(kind));
    partition.isOfNode = true;
    attempts.holdNodeWhile(() -> false);
    return partition;
  }

  KindStatus status() {
    return attempts.status().get(0);
  }

  KindStatus.Waiting waiting() {
    return status().waiting().get(0);
  }

  long triesOf(String prefix) {
    return tries.stream().filter(it -> it.key().startsWith(prefix)).count();
  }

  static CompletionStage<?> refuse(String key) {
    return CompletableFuture.failedStage(new IOException(key));
  }

  static CompletionStage<?> hang(String key) {
    return new CompletableFuture<>();
  }
}
