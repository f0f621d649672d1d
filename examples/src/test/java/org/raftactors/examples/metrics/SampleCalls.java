package org.raftactors.examples.metrics;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PlainCodecs;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.calls.attempts.Attempts;

/** Gives a node the meters of calls, although its application makes none. */
public final class SampleCalls {

  public static final String KIND = "charge";

  private SampleCalls() {}

  public static void register(ActorSystem<?> system) {
    CallKind.Handler never = (call, request) -> new CompletableFuture<>();
    var kind = new CallKind(KIND, String.class, PlainCodecs.TEXT, never, 1, Duration.ofSeconds(1));
    Attempts.get(system).register(List.of(kind));
  }
}
