package org.raftactors.internal.actor.intake;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.format.Feature;

/** When a group may make its first call, and store its first trace. */
class RecordingModeTest {

  private static final int OF_060 = 6;
  private static final int NEW = Feature.NEWEST_PEER_LEVEL;

  private static final class Group {
    private final AtomicBoolean allowed = new AtomicBoolean();
    private final AtomicBoolean traces = new AtomicBoolean();
    private final ReplicaSpec spec;
    private final Peers peers;
    private final RecordingMode mode;

    Group(int size) {
      List<ReplicaId> ids = IntStream.rangeClosed(1, size).mapToObj(ReplicaId::new).toList();
      ReplicaLookup lookup = replica -> Optional.empty();
      var self = TestInbox.<RaftPartition.Command>create().getRef();
      spec = new ReplicaSpec("group", new PartitionId(1), ids.get(0), ids);
      peers = new Peers(spec, self, Map.of(), 1, ReplicaLinks.NONE, (to, it, bytes) -> it, lookup);
      var base = new SnapshotBase(LogPosition.ZERO, Configuration.ofVoters(ids));
      var settings =
          ConfigFactory.parseString(
                  "raft-actors.partition { read-journal-plugin-id = none, snapshot-directory = x }")
              .withFallback(ConfigFactory.defaultReference());
      RaftCore core =
          new RaftCore(
              PartitionSettings.of(settings).core(),
              spec.self(),
              DurableState.initial(base),
              RaftLog.empty(base),
              new SplittableRandom(1),
              0);
      mode = new RecordingMode(lookup, core, peers, allowed::set, traces::set);
      mode.machineStarted(true);
    }

    boolean mayCall() {
      mode.follow(ExactlyOnceProgress.NONE, 0);
      return allowed.get();
    }

    boolean mayCallAfter(int member, int level) {
      var ack = new HeartbeatAck(1, 0);
      var from = new ReplicaId(member);
      peers.accepts(
          new PeerMessage(PeerMessage.group(spec), from, spec.self(), null, null, ack, level), 0);
      return mayCall();
    }
  }

  @Test
  void group_storesTraces_whileAllMembersAreKnownToReadThem() {
    Group group = new Group(3);

    assertThat(group.mayCallAfter(2, NEW)).isTrue();
    assertThat(group.traces).as("a member is silent").isFalse();
    assertThat(group.mayCallAfter(3, NEW)).isTrue();
    assertThat(group.traces).isTrue();
    assertThat(group.mayCallAfter(2, OF_060)).isFalse();
    assertThat(group.traces).isFalse();
  }

  @Test
  void soleMember_mayCall() {
    assertThat(new Group(1).mayCall()).isTrue();
  }

  @Test
  void group_mayCall_whenAMajorityIsUpgradedAndNoMemberIsKnownToBeOld() {
    Group group = new Group(5);

    assertThat(group.mayCall()).isFalse();
    assertThat(group.mayCallAfter(2, NEW)).isFalse();
    assertThat(group.mayCallAfter(3, NEW)).isTrue();
    assertThat(group.mayCallAfter(4, OF_060)).isFalse();
    assertThat(group.mayCallAfter(4, NEW)).isTrue();
    assertThat(group.mayCallAfter(2, OF_060)).as("after a rollback").isFalse();
  }
}
