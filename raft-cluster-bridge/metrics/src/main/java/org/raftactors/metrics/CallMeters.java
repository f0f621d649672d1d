package org.raftactors.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.calls.attempts.KindStatus;

/** The backlog and the attempts of each kind of call in a process. Thread-safe. */
final class CallMeters {

  private final Attempts attempts;
  private final MeterFamily<KindStatus> kinds;

  CallMeters(Meters meters, ActorSystem<?> system) {
    this.attempts = Attempts.get(system);
    this.kinds = new MeterFamily<>(meters, CallMeters::register);
  }

  private static void register(Meters meters, Supplier<KindStatus> kind) {
    meters.gauge(
        "raft.calls.waiting",
        "Calls to other systems that are pending in the partitions that this node leads",
        () -> kind.get().waiting().stream().mapToLong(KindStatus.Waiting::count).sum());
    meters.time(
        "raft.calls.oldest",
        "Time since the oldest of the pending calls was made",
        () -> ageMillis(kind.get()) * 1e6);
    meters.gauge(
        "raft.calls.running", "Attempts of calls that run now", () -> kind.get().running());
    String name = "raft.calls.attempts";
    String help = "Attempts of calls that have ended";
    meters.counter(name, help, () -> kind.get().succeeded(), "outcome", "succeeded");
    meters.counter(name, help, () -> kind.get().failed(), "outcome", "failed");
    meters.counter(name, help, () -> kind.get().timedOut(), "outcome", "timed_out");
  }

  private static long ageMillis(KindStatus kind) {
    return kind.waiting().stream().mapToLong(KindStatus.Waiting::ageMillis).reduce(0, Math::max);
  }

  synchronized void refresh() {
    Map<Tags, KindStatus> present = new HashMap<>();
    attempts.status().forEach(each -> present.put(Tags.of("kind", each.kind()), each));
    kinds.update(present);
  }

  synchronized void remove() {
    kinds.remove();
  }
}
