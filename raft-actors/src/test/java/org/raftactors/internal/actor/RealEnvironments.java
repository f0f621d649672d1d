package org.raftactors.internal.actor;

import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.machine.DecodingPace;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.actor.machine.Tenancies;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** Makes environments for replicas in this JVM, outside of any simulation. */
final class RealEnvironments {

  private RealEnvironments() {}

  static ReplicaEnvironment of(
      ReplicaClock clock,
      Supplier<RandomGenerator> electionRandom,
      ReplicaEnvironment.EndListener ends,
      Function<ActorSystem<?>, SnapshotLimits> limits,
      Function<ActorSystem<?>, ReplicaLinks> links) {
    return new ReplicaEnvironment(
        clock,
        electionRandom,
        ends,
        limits,
        links,
        Tenancies.of(ProcessEnvironment.real()),
        new DecodingPace(clock::nanos),
        Attempts::get,
        ReplicaLookup.NONE);
  }
}
