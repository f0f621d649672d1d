package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ReadLevel;
import org.raftactors.Rejection;
import org.raftactors.cluster.OffsetStore;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftProjection;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.testkit.internal.actors.SlicedTask;

/** No stop waits without a limit for code of the application that ignores its interruption. */
@Tag("long")
class BoundedStopsTest {
  private static final int HANGS_FOR = 100;

  private final RecordingNode node = new RecordingNode(1, ApplicationFault.THREADS_THAT_MAY_HANG);
  private final SteeredCluster cluster = node.cluster;
  private final ActorSystem<?> system = node.machine.process().system();

  @AfterEach
  void close() {
    node.close();
  }

  private void hang() {
    Objects.requireNonNull(SlicedTask.current())
        .pause(self -> cluster.world.after(Duration.ofSeconds(HANGS_FOR), self::goOnLater));
  }

  private <T> CompletableFuture<T> send(Function<RaftNode, CompletionStage<T>> request) {
    CompletableFuture<T> sent = cluster.send(node.machine, request);
    cluster.pass(1);
    return sent;
  }

  private void assertTimesOut(CompletableFuture<Done> stop, String culprit) {
    cluster.pass(25);
    assertThat(stop).isNotDone();
    cluster.pass(15);
    assertThat(stop).isDone();
    assertThatThrownBy(stop::join)
        .cause()
        .isInstanceOf(TimeoutException.class)
        .hasMessageContaining(culprit);
  }

  @Test
  void nodeStop_failsAndNamesThePartition_untilAHangingCommandReturns() {
    CompletableFuture<String> returned = new CompletableFuture<>();
    node.propose("shop", "add").resultOrThrow();
    node.code =
        (context, key, verb, state) -> {
          hang();
          returned.complete(key);
        };
    String partition = "[" + node.machine.process().node().partitionFor("shop") + "]";
    var wait = send(at -> node.client().readWhen("shop", "2"::equals, Duration.ofHours(1)));
    var unused = send(at -> node.client().propose("shop hang"));

    assertTimesOut(send(RaftNode::stop), partition);

    assertThat(wait.getNow(null)).isInstanceOf(Rejection.class);
    assertThat(node.machine.process().state().stopped()).isNotDone();
    cluster.pass(HANGS_FOR);
    assertThat(returned).isDone();
    assertThat(send(RaftNode::stop)).isCompletedWithValue(Done.getInstance());
  }

  @Test
  void actorSystem_terminates_afterItsNodeWasStoppedBesideAHangingQuery() {
    node.beforeQuery = this::hang;
    var unused = send(at -> node.client().read("shop", ReadLevel.LINEARIZABLE));
    var unusedStop = send(RaftNode::stop);
    cluster.pass(40);

    node.machine.stop();
    cluster.pass(40);

    assertThat(system.whenTerminated().isCompleted()).isTrue();
  }

  /** A store in which the runner's first call hangs. */
  private final class HangingStore implements OffsetStore<String> {
    @Override
    public String load(String projection) {
      hang();
      return "";
    }

    @Override
    public boolean commit(String projection, String expected, String next, Work<String> work) {
      return false;
    }
  }

  private RaftProjection<String, String, String, String> hangingProjection() {
    return RaftProjection.of("copy", node.client(), new HangingStore(), (none, entries) -> {});
  }

  @Test
  void projectionStop_failsAndNamesTheProjection_whileItsStoreHangs() {
    var runner =
        send(at -> CompletableFuture.completedStage(hangingProjection().start(system))).join();

    assertTimesOut(send(at -> runner.stop()), "'copy'");

    assertThat(runner.whenEnded()).isNotDone();
    cluster.pass(HANGS_FOR);
    assertThat(runner.whenEnded()).isCompletedWithValue(Done.getInstance());
  }

  @Test
  void actorOfAProjection_makesNoRoomForASuccessor_untilItsHangingCallReturns() {
    CompletableFuture<Done> stopped = new CompletableFuture<>();
    Behavior<Done> parent =
        Behaviors.setup(
            context -> {
              var child = context.spawn(hangingProjection().behavior(), "projection");
              context.watchWith(child, Done.getInstance());
              context.scheduleOnce(Duration.ofSeconds(1), child, Done.getInstance());
              return Behaviors.receiveMessage(
                  done -> Behaviors.stopped(() -> stopped.complete(done)));
            });
    var unused =
        send(
            at ->
                CompletableFuture.completedStage(
                    system.systemActorOf(parent, "parent", Props.empty())));

    cluster.pass(HANGS_FOR - 10);
    assertThat(stopped).isNotDone();

    cluster.pass(20);
    assertThat(stopped).isDone();
  }

  @Test
  void stopOfLeaderWork_failsAndNamesTheWork_whileOneOfItsActorsHangs() {
    Behavior<Object> hanging =
        Behaviors.setup(
            context -> {
              context.spawn(
                  Behaviors.setup(
                      child -> {
                        hang();
                        return Behaviors.empty();
                      }),
                  "hanging",
                  DispatcherSelector.blocking());
              return Behaviors.empty();
            });
    var work =
        send(at -> CompletableFuture.completedStage(at.leaders().run("mailer", any -> hanging)))
            .join();

    assertTimesOut(send(at -> work.stop()), "'mailer'");
  }
}
