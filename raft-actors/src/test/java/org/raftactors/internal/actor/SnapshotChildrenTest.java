package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PlainCodecs;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.Tenancies;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.host.StateMachineHost;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.actor.machine.starting.ReplayCheck;
import org.raftactors.internal.commands.snapshot.SnapshotEvent;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.SnapshotSender;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.ApplyBatch;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.WriteMark;
import org.raftactors.internal.support.codec.SnapshotMessage;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The whole way of a state: taken by policy, sent, received, installed, pruned. */
class SnapshotChildrenTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);

  private static ActorTestKit kit;

  @TempDir private Path root;

  @BeforeAll
  static void start() {
    kit = ActorTestKit.create();
  }

  @AfterAll
  static void stop() {
    kit.shutdownTestKit();
  }

  /** Does something with the children, on the replica's thread. */
  private record Do(Consumer<SnapshotChildren> action) implements RaftPartition.Command {}

  /** A replica that has nothing but a state machine and what belongs to snapshots. */
  private final class Replica {
    private final Ledger ledger = new Ledger();
    private final List<Ledger> later = new ArrayList<>();
    private final TestProbe<RaftPartition.Command> events = kit.createTestProbe();
    private final TestProbe<ActorRef<HostMessage>> started = kit.createTestProbe();
    private final Snapshots snapshots;
    private final ActorRef<RaftPartition.Command> self;
    private final ActorRef<HostMessage> host;

    private Replica(ReplicaId id) throws IOException {
      ReplicaSpec spec = new ReplicaSpec("c", new PartitionId(1), id, List.of(ONE, TWO));
      Config config =
          ConfigFactory.parseString(
                  """
                  raft-actors.partition {
                    read-journal-plugin-id = none
                    snapshot-directory = "%s"
                    snapshot-after-entries = 10
                    snapshot-growth = 0
                    snapshot-resend-after = 200ms
                  }
                  """
                      .formatted(root))
              .withFallback(ConfigFactory.defaultReference());
      PartitionSettings settings = PartitionSettings.of(config);
      snapshots = Snapshots.open(kit.system(), settings, spec);
      ReplicaBlueprint<String, String, String> blueprint =
          new ReplicaBlueprint<>(
              settings,
              spec,
              new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
              partition -> make(),
              failure -> false,
              ReplicaEnvironment.standard(ProcessEnvironment.real()));
      self = kit.spawn(behavior(blueprint));
      host = started.receiveMessage(CEILING);
    }

    private Ledger make() {
      Ledger made = later.isEmpty() ? ledger : new Ledger();
      later.add(made);
      return made;
    }

    private Behavior<RaftPartition.Command> behavior(
        ReplicaBlueprint<String, String, String> blueprint) {
      return Behaviors.setup(
          context -> {
            DurableState durable =
                DurableState.initial(
                    SnapshotBase.initial(Configuration.ofVoters(List.of(ONE, TWO))));
            ActorRef<HostMessage> hostRef =
                context.spawn(
                    StateMachineHost.create(
                        RecoveredStateMachine.of(
                            blueprint,
                            new Tenancies().request(context.getSystem(), blueprint),
                            durable),
                        new UnansweredRequests().progress(),
                        context.getSelf(),
                        new StateMachineHost.Surroundings(
                            () -> -1,
                            size -> {},
                            stored -> {},
                            () -> {},
                            new ReplayCheck(WriteMark.NONE))),
                    "state-machine");
            SnapshotChildren children =
                new SnapshotChildren(context, blueprint, snapshots, hostRef);
            started.ref().tell(hostRef);
            return Behaviors.receive(RaftPartition.Command.class)
                .onMessage(Do.class, message -> act(() -> message.action().accept(children)))
                .onMessage(SnapshotMessage.class, message -> act(() -> children.offered(message)))
                .onMessage(SnapshotEvent.Receiving.class, message -> Behaviors.same())
                .onMessage(
                    SnapshotEvent.SendEnded.class,
                    message ->
                        act(
                            () -> {
                              children.ended(message);
                              events.ref().tell(message);
                            }))
                .onAnyMessage(message -> act(() -> events.ref().tell(message)))
                .build();
          });
    }

    private Behavior<RaftPartition.Command> act(Runnable action) {
      action.run();
      return Behaviors.same();
    }

    private void apply(long from, long to) {
      List<LogEntry> entries = new ArrayList<>();
      for (long index = from; index <= to; index++) {
        Payload payload = Payload.of(("c" + index).getBytes(StandardCharsets.UTF_8));
        entries.add(new LogEntry(index, 1, index, EntryKind.COMMAND, payload));
      }
      host.tell(new HostMessage.Apply(new ApplyBatch(entries, new Object[entries.size()], 1)));
    }

    private <T> T event(Class<T> type) {
      while (true) {
        RaftPartition.Command event = events.receiveMessage(CEILING);
        if (type.isInstance(event)) {
          return type.cast(event);
        }
      }
    }
  }

  @Test
  void snapshot_goesFromTheLeaderToAFollower() throws IOException {
    Replica leader = new Replica(ONE);
    Replica follower = new Replica(TWO);
    leader.apply(1, 10);
    leader.event(SnapshotEvent.Saved.class);
    leader.apply(11, 20);
    leader.event(SnapshotEvent.Saved.class);
    leader.apply(21, 32);
    SnapshotEvent.Saved saved = leader.event(SnapshotEvent.Saved.class);
    SnapshotInfo newest = saved.snapshot();
    assertThat(newest.position().index()).isEqualTo(32);
    assertThat(saved.oldestRetainedIndex()).isEqualTo(20);
    leader.self.tell(new Do(children -> children.prune(32)));
    Awaitility.await().atMost(CEILING).until(() -> leader.snapshots.list().usable().size() == 2);

    List<Boolean> begun = new ArrayList<>();
    SnapshotSender.Order order = new SnapshotSender.Order(TWO, follower.self, 25, 1);
    leader.self.tell(
        new Do(
            children -> {
              begun.add(children.send(order));
              begun.add(children.send(order)); // one to each follower
            }));
    SnapshotInfo received = follower.event(SnapshotEvent.Received.class).snapshot();
    assertThat(received).isEqualTo(newest);
    assertThat(leader.event(SnapshotEvent.SendEnded.class).delivered()).isTrue();
    assertThat(begun).containsExactly(true, false);

    follower.host.tell(new HostMessage.Install(follower.snapshots, received.position()));
    follower.event(SnapshotEvent.Installed.class);
    follower.apply(33, 34);
    follower.event(ShellMessage.Applied.class);
    leader.apply(33, 34);
    leader.event(ShellMessage.Applied.class);
    assertThat(follower.later.get(1).applied()).isEqualTo(leader.ledger.applied());
  }

  @Test
  void stoppedSender_reportsIt() throws IOException {
    Replica leader = new Replica(ONE);
    leader.apply(1, 10);
    leader.event(SnapshotEvent.Saved.class);
    TestProbe<RaftPartition.Command> silent = kit.createTestProbe();
    SnapshotSender.Order order = new SnapshotSender.Order(TWO, silent.ref(), 5, 1);
    leader.self.tell(new Do(children -> children.send(order)));
    silent.expectMessageClass(SnapshotMessage.class, CEILING);
    leader.self.tell(new Do(SnapshotChildren::stopSending));
    assertThat(leader.event(SnapshotEvent.SendEnded.class))
        .isEqualTo(new SnapshotEvent.SendEnded(TWO, 1, 10, false, "it was stopped"));
    leader.self.tell(new Do(children -> children.send(order)));
    silent.expectMessageClass(SnapshotMessage.class, CEILING);
  }

  @Test
  void snapshot_isTakenOnRequest() throws IOException {
    Replica replica = new Replica(ONE);
    replica.apply(1, 3);
    replica.self.tell(new Do(SnapshotChildren::takeAnyway));
    assertThat(replica.event(SnapshotEvent.Saved.class).snapshot().position().index()).isEqualTo(3);
  }
}
