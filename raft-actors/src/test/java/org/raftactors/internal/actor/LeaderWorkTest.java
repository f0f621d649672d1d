package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.LeaderWork;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.RaftStreams;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.stream.OpenStreams;

/** Actors that follow the leadership of a real replica. */
class LeaderWorkTest {
  @RegisterExtension static final TestSystem kit = new TestSystem();

  private record Start(Leadership leadership, ActorRef<Runnable> actor) {}

  private final TestPartition partition = TestPartition.started(kit, 1);
  private final ReplicaId only = partition.awaitLeader();

  /** Starts and stops of the actors of one piece of work. */
  private final class Work {
    final List<Start> starts = new CopyOnWriteArrayList<>();
    final List<String> events = new CopyOnWriteArrayList<>();
    final ActorRef<?> supervisor;

    Work() {
      this(work -> LeaderWork.supervisor(partition.settings(), (id, replica) -> true, work));
    }

    Work(Function<LeaderWork, Behavior<?>> parent) {
      supervisor = kit.spawn(parent.apply(this::create));
    }

    Behavior<Runnable> create(Leadership leadership) {
      return Behaviors.setup(
          context -> {
            events.add("start");
            starts.add(new Start(leadership, context.getSelf()));
            return Behaviors.receive(Runnable.class)
                .onAnyMessage(
                    last -> {
                      last.run();
                      return Behaviors.stopped();
                    })
                .onSignal(
                    PostStop.class,
                    signal -> {
                      events.add("stop");
                      return Behaviors.same();
                    })
                .build();
          });
    }

    Start await(int number) {
      TestPartition.await(() -> starts.size() >= number);
      return starts.get(number - 1);
    }

    List<String> end() {
      kit.stop(supervisor, TestPartition.CEILING);
      return events;
    }
  }

  @AfterEach
  void stop() {
    partition.stopAll();
  }

  @Test
  void actor_stops_whenItsLeaderLosesTheMajority() {
    partition.stopAll();
    TestPartition pair = TestPartition.started(kit, 2);
    Work work = new Work();
    pair.stop(pair.other(work.await(1).leadership().replica()));

    TestPartition.await(() -> work.events.contains("stop"));
    assertThat(pair.crashes()).isEmpty();
    work.end();
    pair.stopAll();
  }

  @Test
  void actorOfAGonePartition_stopsAtTheBound_ifAStreamNeverEnds() {
    Work work =
        new Work(
            made ->
                LeaderWork.drainingSupervisor(
                    partition.settings(),
                    (id, replica) -> true,
                    id -> true,
                    Duration.ofMillis(10),
                    made));
    PartitionId id = work.await(1).leadership().partition();
    var stream =
        RaftStreams.of(PlainCodecs.TEXT, any -> List.of())
            .fromStart(id)
            .runWith(Sink.queue(), kit.system());
    TestPartition.await(() -> OpenStreams.get(kit.system()).follow(id));

    partition.stop(only);
    TestPartition.await(() -> work.events.contains("stop"));
    stream.cancel();
    assertThat(work.end()).containsExactly("start", "stop");
  }

  @Test
  void successor_waitsForTheOldActor_whenTheReplicaIsReplaced() {
    Work work = new Work();
    Work witness = new Work();
    Start first = work.await(1);
    witness.await(1);
    Gate busy = new Gate();
    first.actor().tell(() -> Gate.pass(busy));
    busy.awaitEntered();

    partition.stop(only);
    TestPartition.await(() -> witness.events.contains("stop"));
    partition.start(only);
    witness.await(2);
    witness.end();
    busy.open();

    assertThat(work.await(2).leadership().fencingToken())
        .isGreaterThan(first.leadership().fencingToken());
    assertThat(work.end()).containsExactly("start", "stop", "start", "stop");
  }

  @Test
  void actor_isRestartedAfterAFailureButNotAfterItsEnd_withinOneTerm() {
    Work work = new Work();
    work.await(1)
        .actor()
        .tell(
            () -> {
              throw new IllegalStateException("planted");
            });
    Start again = work.await(2);
    assertThat(again.leadership()).isEqualTo(work.await(1).leadership());

    again.actor().tell(() -> {});
    TestPartition.await(() -> work.events.size() >= 4);
    partition.store(only).failNextWrite(false);
    partition.commit("crashes the replica");

    assertThat(work.await(3).leadership().term()).isGreaterThan(again.leadership().term());
    assertThat(work.end()).containsExactly("start", "stop", "start", "stop", "start", "stop");
  }
}
