package org.raftactors.cluster.testkit;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.internal.client.group.GroupLeader;
import org.raftactors.cluster.internal.client.group.Groups;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.applying.PathChoice;
import org.raftactors.internal.support.process.TestClock;

/**
 * Brings faults to a {@link RaftGroup} whose replicas run in one actor system, such as that of
 * Pekko's {@code ActorTestKit}. The test or its own actors spawn the replicas. To start a stopped
 * replica again, spawn {@code group.replica(number)} again.
 *
 * <p>It works with and without Pekko's {@code ManualTime}. A method that waits does so in real
 * time, and throws an {@link AssertionError} after a minute.
 *
 * <p>Half of the messages between keys wait in the log although the group could apply them at once,
 * so that no test relies on an atomicity that a busy group does not have.
 *
 * <p>With {@code ManualTime}, log time begins at the time of day, and only {@code timePasses} moves
 * it. Scheduled commands, the lives of request ids, the limit of {@code readWhen}, the timeouts and
 * retries of calls, and the timers of streams and projections all follow it. A request's deadline
 * counts both real time and the test's time. In the data of an earlier testkit, log time stands
 * still until the new clock has caught up.
 *
 * <p>{@code timePasses} waits for the group's writes, messages and elections, unless a majority is
 * stopped or cut off. It waits up to two real seconds for a call's handler, and not at all for your
 * own actors. While a call is pending, it stops at each second, so test days of retries with {@code
 * MachineTestKit}.
 */
public final class GroupTestKit {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final Waiting waiting;
  private final ActorSystem<?> system;
  private final String name;

  /** All of it, because the actor system would otherwise forget a group that has no replica. */
  private final Groups.Shared group;

  GroupTestKit(ActorSystem<?> system, String name, int replicas, Duration patience) {
    this.waiting = new Waiting(patience, List.of());
    this.system = system;
    this.name = name;
    this.group = Groups.get(system).named(name, replicas);
    PathChoice.get(system).set(() -> ThreadLocalRandom.current().nextBoolean());
  }

  /**
   * Returns the kit for a group, whose replicas need not be spawned yet.
   *
   * @param system runs the replicas
   * @param name as in {@link RaftGroup#of}
   * @param replicas as in {@link RaftGroup#of}
   * @return the kit
   */
  public static GroupTestKit of(ActorSystem<?> system, String name, int replicas) {
    return new GroupTestKit(system, name, replicas, PATIENCE);
  }

  /** {@return the number of the only leader, once a majority runs, is connected, and has one} */
  public int leader() {
    ReplicaId leader =
        await(
            "a leader of group '" + name + "'", () -> GroupLeader.find(system, group.directory()));
    return (int) leader.value();
  }

  /**
   * Stops the actor of a replica, and waits until it has stopped. Its data stays.
   *
   * @param number of a replica that has been spawned
   */
  public void stop(int number) {
    ReplicaId id = idOf(number);
    String replica = "replica " + number + " of group '" + name + "'";
    var actor = await(replica, () -> group.directory().find(id));
    waiting.result(
        "the end of " + replica, Patterns.gracefulStop(Adapter.toClassic(actor), PATIENCE));
    waiting.until(
        "the end of " + replica,
        () ->
            group.directory().find(id).equals(Optional.of(actor))
                ? Optional.empty()
                : Optional.of(id));
  }

  /**
   * Cuts a replica off from the other replicas, and from new requests. It goes on running, and a
   * leader steps down as it would in production. The cut lasts until {@link #heal}, also if the
   * replica is started again.
   *
   * @param number from 1 to the number of replicas
   */
  public void cut(int number) {
    group.directory().cut().add(idOf(number));
    TestClock.noteChange(TestClock.of(system));
  }

  /** Reconnects all replicas. */
  public void heal() {
    group.directory().cut().clear();
    TestClock.noteChange(TestClock.of(system));
  }

  /** {@return the time of the group; with {@code ManualTime}, only {@code timePasses} moves it} */
  public Instant now() {
    TestClock clock = TestClock.of(system);
    return clock == null ? Instant.now() : Instant.ofEpochMilli(clock.wallClockMillis());
  }

  private <T> T await(String goal, Supplier<Optional<T>> attempt) {
    try {
      return waiting.until(goal, attempt);
    } catch (AssertionError e) {
      String replicas =
          group.directory().voters().stream().map(this::describe).collect(Collectors.joining());
      throw new AssertionError(e.getMessage() + replicas, e);
    }
  }

  private String describe(ReplicaId replica) {
    String state =
        group.directory().find(replica).isPresent()
            ? "running"
            : "stopped, or never spawned in a group of this name";
    String cut = group.directory().cut().contains(replica) ? "; cut off until heal()" : "";
    return "\nReplica " + replica.value() + ": " + state + cut;
  }

  private ReplicaId idOf(int number) {
    int replicas = group.directory().voters().size();
    if (number < 1 || number > replicas) {
      throw new IllegalArgumentException(
          "number = %s: the replicas of group '%s' have the numbers 1 to %s"
              .formatted(number, name, replicas));
    }
    return new ReplicaId(number);
  }
}
