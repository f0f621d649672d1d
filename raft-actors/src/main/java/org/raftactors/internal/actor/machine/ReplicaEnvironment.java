package org.raftactors.internal.actor.machine;

import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.commands.calls.attempts.Attempts;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.network.link.LinkFactory;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.TestClock;

/**
 * Environment of a replica. Tests replace it.
 *
 * @param clock the time
 * @param electionRandom makes the generator of election timeouts, a fresh one for each start
 * @param ends told of each crash
 * @param limits shared by the snapshots of all replicas in an actor system
 * @param links the ways beside remoting
 * @param tenancies of the process, which the replica's state machine is one of
 * @param decoding shared by the checks of waiting commands of all replicas in the process
 * @param attempts shared by the calls to other systems of all replicas in an actor system
 * @param lookup finds the other replicas
 */
public record ReplicaEnvironment(
    ReplicaClock clock,
    Supplier<RandomGenerator> electionRandom,
    EndListener ends,
    Function<ActorSystem<?>, SnapshotLimits> limits,
    Function<ActorSystem<?>, ReplicaLinks> links,
    Tenancies tenancies,
    DecodingPace decoding,
    Function<ActorSystem<?>, Attempts> attempts,
    ReplicaLookup lookup) {

  /**
   * The same with another lookup.
   *
   * @param other finds the other replicas
   * @return a new environment
   */
  public ReplicaEnvironment with(ReplicaLookup other) {
    return new ReplicaEnvironment(
        clock, electionRandom, ends, limits, links, tenancies, decoding, attempts, other);
  }

  /** Gives real durations, and the time of day of a test. */
  private record MixedClock(ReplicaClock real, TestClock test) implements ReplicaClock {
    @Override
    public long nanos() {
      return real.nanos();
    }

    @Override
    public long wallClockMillis() {
      return test.wallClockMillis();
    }
  }

  /** Hears of each incarnation of a replica that ended without having been told to. */
  @FunctionalInterface
  public interface EndListener {

    /**
     * One has ended; it is started again later, or stays stopped. Called by its parent, before it
     * is.
     *
     * @param cause failure that ended it, null if it just stopped
     */
    void ended(@Nullable Throwable cause);
  }

  /**
   * Returns the environment for a replica of an actor system. All replicas of a process have the
   * same, so a simulation can put its own into {@link ProcessEnvironment#shared} beforehand.
   */
  public static ReplicaEnvironment of(ActorSystem<?> system) {
    ProcessEnvironment process = ProcessEnvironment.of(system);
    TestClock test = TestClock.of(system);
    return test == null
        ? process.shared(ReplicaEnvironment.class, () -> standard(process))
        : withClock(process, new MixedClock(ReplicaClock.of(process), test));
  }

  /** Returns the clocks of a process, and election generators that no two replicas share. */
  public static ReplicaEnvironment standard(ProcessEnvironment process) {
    return withClock(process, ReplicaClock.of(process));
  }

  private static ReplicaEnvironment withClock(ProcessEnvironment process, ReplicaClock clock) {
    return new ReplicaEnvironment(
        clock,
        () -> new SplittableRandom(process.secureRandom().nextLong()),
        cause -> {},
        SnapshotLimits::get,
        LinkFactory.of(process),
        Tenancies.of(process),
        new DecodingPace(clock::nanos),
        Attempts::get,
        ReplicaLookup.NONE);
  }
}
