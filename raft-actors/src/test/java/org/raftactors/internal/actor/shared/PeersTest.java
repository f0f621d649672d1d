package org.raftactors.internal.actor.shared;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.message.AppendAccepted;
import org.raftactors.internal.core.message.AppendRequest;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.TimeoutNow;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.codec.LinkAddress;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.format.FormatLevel;
import org.slf4j.LoggerFactory;

/** Which way messages go, and which are not for this replica. */
class PeersTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final List<ReplicaId> IDS = List.of(ONE, TWO);
  private static final long TRUSTED = 1000;
  private static final Peers.Framing WHOLE = (way, message, bytes) -> message;
  private static final LinkAddress OWN = new LinkAddress("one", 1, 11, 12);
  private static final LinkAddress THEIRS = new LinkAddress("two", 2, 21, 22);
  private static final RaftMessage FREQUENT = new AppendAccepted(1, 5);
  private static final RaftMessage HEARTBEAT = new Heartbeat(1, 5, 6);
  private static final RaftMessage RARE = new TimeoutNow(1);

  private final ReplicaSpec spec = spec("c", 1);
  private final TestInbox<RaftPartition.Command> self = TestInbox.create();
  private final TestInbox<RaftPartition.Command> stable = TestInbox.create();
  private final TestInbox<RaftPartition.Command> direct = TestInbox.create();
  private final TestLinks links = new TestLinks();
  private final Map<ReplicaId, ActorRef<RaftPartition.Command>> found = new HashMap<>();
  private final ReplicaLookup lookup = replica -> Optional.ofNullable(found.get(replica));
  private final Peers peers =
      new Peers(spec, self.getRef(), Map.of(TWO, stable.getRef()), TRUSTED, links, WHOLE, lookup);

  /** One link, open or not. */
  private static final class TestLinks implements ReplicaLinks {
    private final List<PeerMessage> sent = new ArrayList<>();
    private final List<ActorRef<RaftPartition.Command>> attached = new ArrayList<>();
    private boolean open;
    private boolean busy;
    private long remotingHeardAt = NEVER;
    private long remotingAskedAt = NEVER;

    @Override
    public LinkAddress address() {
      return OWN;
    }

    @Override
    public Link to(LinkAddress address) {
      assertThat(address).isEqualTo(THEIRS);
      return new Link() {
        @Override
        public boolean send(PeerMessage message) {
          return open && sent.add(message);
        }

        @Override
        public boolean sendPromptly(PeerMessage message) {
          return !busy && send(message);
        }

        @Override
        public void remotingHeard(long now) {
          remotingHeardAt = now;
        }

        @Override
        public long remotingHeardAt() {
          return remotingHeardAt;
        }

        @Override
        public boolean mayAskRemoting(long now, long interval) {
          boolean may = now - remotingAskedAt >= interval;
          remotingAskedAt = may ? now : remotingAskedAt;
          return may;
        }
      };
    }

    @Override
    public void attach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {
      attached.add(actor);
    }

    @Override
    public void detach(long group, ReplicaId replica, ActorRef<RaftPartition.Command> actor) {
      attached.remove(actor);
    }
  }

  private static ReplicaSpec spec(String cluster, long partition) {
    return new ReplicaSpec(cluster, new PartitionId(partition), ONE, IDS);
  }

  private PeerMessage fromTwo() {
    return new PeerMessage(
        PeerMessage.group(spec), TWO, ONE, direct.getRef(), THEIRS, new HeartbeatAck(1, 6));
  }

  @Test
  void frequentMessages_goDirectly_whileTheReplicaWasHeardRecently() {
    peers.send(TWO, FREQUENT, 0);
    assertThat(stable.getAllReceived()).hasSize(1);

    assertThat(peers.accepts(fromTwo(), 10)).isTrue();
    peers.send(TWO, FREQUENT, 10 + TRUSTED - 1);
    assertThat(direct.getAllReceived())
        .containsExactly(new PeerMessage(PeerMessage.group(spec), ONE, TWO, FREQUENT));

    peers.send(TWO, FREQUENT, 10 + TRUSTED);
    assertThat(direct.hasMessages()).isFalse();
    assertThat(stable.getAllReceived()).hasSize(1);
  }

  @Test
  void frequentMessages_goByTheLink_whileItIsOpenAndWasConfirmedRecently() {
    assertThat(links.attached).containsExactly(self.getRef());
    links.open = true;
    peers.send(TWO, FREQUENT, 0);
    assertThat(links.sent).isEmpty(); // nobody has spoken of it

    assertThat(peers.accepts(fromTwo(), 10)).isTrue();
    peers.send(TWO, FREQUENT, 10 + 2 * TRUSTED - 1);
    assertThat(links.sent)
        .containsExactly(new PeerMessage(PeerMessage.group(spec), ONE, TWO, FREQUENT));
    assertThat(direct.hasMessages()).isFalse();

    links.open = false;
    peers.send(TWO, FREQUENT, 10 + TRUSTED - 1);
    assertThat(direct.getAllReceived()).hasSize(1);

    links.open = true;
    peers.send(TWO, RARE, 11);
    peers.send(TWO, FREQUENT, 10 + 2 * TRUSTED); // who cannot be reached by remoting
    peers.connect(TWO, stable.getRef());
    peers.send(TWO, FREQUENT, 11);
    assertThat(links.sent).hasSize(1);

    peers.close();
    assertThat(links.attached).isEmpty();
  }

  @Test
  void heartbeats_goByTheLink_unlessItIsBusyOrRemotingIsSilent() {
    long group = PeerMessage.group(spec);
    PeerMessage byLink = new PeerMessage(group, ONE, TWO, null, OWN, HEARTBEAT);
    PeerMessage byParent = new PeerMessage(group, ONE, TWO, self.getRef(), OWN, HEARTBEAT);
    links.open = true;
    peers.send(TWO, HEARTBEAT, 0);
    assertThat(stable.getAllReceived()).containsExactly(byParent);

    assertThat(peers.accepts(fromTwo(), 10)).isTrue();
    peers.send(TWO, HEARTBEAT, 10 + TRUSTED / 2 - 1);
    assertThat(links.sent).containsExactly(byLink);
    assertThat(stable.hasMessages()).isFalse();
    peers.send(TWO, HEARTBEAT, 10 + TRUSTED / 2); // both ways: remoting has to prove itself
    assertThat(links.sent).hasSize(2);
    assertThat(stable.getAllReceived()).containsExactly(byParent);
    peers.send(TWO, HEARTBEAT, 10 + TRUSTED / 2 + 1);
    assertThat(links.sent).hasSize(3);
    assertThat(stable.hasMessages()).isFalse();
    peers.send(TWO, HEARTBEAT, 10 + 2 * TRUSTED);
    assertThat(links.sent).hasSize(3);
    assertThat(stable.getAllReceived()).containsExactly(byParent);

    links.busy = true;
    peers.send(TWO, HEARTBEAT, 11);
    assertThat(stable.getAllReceived()).containsExactly(byParent);
    links.busy = false;
    links.open = false;
    peers.send(TWO, HEARTBEAT, 11);
    assertThat(stable.getAllReceived()).containsExactly(byParent);
  }

  /** Messages that another partition heard from the same actor system count, too. */
  @Test
  void remoting_countsAsHeard_forAllReplicasBehindOneLink() {
    links.open = true;
    assertThat(peers.accepts(fromTwo(), 10)).isTrue();
    links.remotingHeardAt = 10 + 5 * TRUSTED;
    peers.send(TWO, HEARTBEAT, 10 + 6 * TRUSTED); // silent itself: leaves it to others to ask
    assertThat(links.sent).hasSize(1);
    assertThat(stable.hasMessages()).isFalse();
  }

  /** A leader whom votes and clients cannot reach must not stay in office by its links. */
  @Test
  void messagesByALink_confirmNothing() {
    assertThat(peers.accepts(fromTwo(), 0)).isTrue();
    links.open = true;
    PeerMessage byLink =
        new PeerMessage(PeerMessage.group(spec), TWO, ONE, null, THEIRS, new HeartbeatAck(1, 7));
    assertThat(peers.accepts(byLink, 2 * TRUSTED - 1)).isTrue();

    peers.send(TWO, FREQUENT, 2 * TRUSTED);
    peers.send(TWO, HEARTBEAT, 2 * TRUSTED);
    assertThat(links.sent).isEmpty();
    assertThat(stable.getAllReceived()).hasSize(2);
  }

  @Test
  void heartbeatAck_goesBackTheWayOfItsHeartbeat() {
    long group = PeerMessage.group(spec);
    RaftMessage ack = new HeartbeatAck(1, 6);
    links.open = true;
    assertThat(
            peers.accepts(new PeerMessage(group, TWO, ONE, direct.getRef(), THEIRS, HEARTBEAT), 10))
        .isTrue();
    peers.send(TWO, ack, 10);
    assertThat(links.sent).isEmpty();
    assertThat(stable.getAllReceived()).hasSize(1);

    assertThat(peers.accepts(new PeerMessage(group, TWO, ONE, null, THEIRS, HEARTBEAT), 11))
        .isTrue();
    peers.send(TWO, ack, 11);
    assertThat(links.sent).hasSize(1);
    assertThat(stable.hasMessages()).isFalse();
  }

  @Test
  void replica_isReachedByItsLink_withoutAKnownParent() {
    Peers lonely = new Peers(spec, self.getRef(), Map.of(), TRUSTED, links, WHOLE, lookup);
    links.open = true;
    assertThat(lonely.accepts(fromTwo(), 10)).isTrue();
    lonely.send(TWO, HEARTBEAT, 10 + 5 * TRUSTED); // its incarnation may have changed meanwhile
    assertThat(links.sent).hasSize(1);
  }

  @Test
  void rareMessages_goThroughTheParentAndNameThisIncarnation() {
    assertThat(peers.accepts(fromTwo(), 10)).isTrue();
    peers.send(TWO, RARE, 11);
    assertThat(stable.getAllReceived())
        .containsExactly(
            new PeerMessage(PeerMessage.group(spec), ONE, TWO, self.getRef(), OWN, RARE));
    assertThat(direct.hasMessages()).isFalse();
  }

  @Test
  void replica_isAnsweredDirectly_whenKnownByItsMessagesOnly() {
    Peers lonely = new Peers(spec, self.getRef(), Map.of(), TRUSTED, links, WHOLE, lookup);
    lonely.send(TWO, RARE, 0); // nowhere to go
    assertThat(lonely.accepts(fromTwo(), 10)).isTrue();
    lonely.send(TWO, RARE, 10 + 2 * TRUSTED);
    assertThat(direct.getAllReceived()).hasSize(1);
  }

  @Test
  void connect_replacesBothWays() {
    TestInbox<RaftPartition.Command> moved = TestInbox.create();
    assertThat(peers.accepts(fromTwo(), 10)).isTrue();
    peers.connect(TWO, moved.getRef());
    peers.send(TWO, FREQUENT, 11);
    assertThat(moved.getAllReceived()).hasSize(1);
  }

  @Test
  void member_isFollowedByTheLookup_whenItMoves() {
    Peers lonely = new Peers(spec, self.getRef(), Map.of(), TRUSTED, links, WHOLE, lookup);
    lonely.send(TWO, FREQUENT, 0); // nowhere to go
    found.put(TWO, stable.getRef());
    lonely.send(TWO, FREQUENT, 0);
    assertThat(stable.getAllReceived()).hasSize(1);

    assertThat(lonely.accepts(fromTwo(), 10)).isTrue();
    found.clear(); // unknown for a while, which does not mean that it is gone
    lonely.send(TWO, HEARTBEAT, 11);
    assertThat(stable.getAllReceived()).hasSize(1);

    TestInbox<RaftPartition.Command> moved = TestInbox.create();
    found.put(TWO, moved.getRef());
    lonely.send(TWO, HEARTBEAT, 12);
    lonely.send(TWO, FREQUENT, 12);
    assertThat(moved.getAllReceived()).hasSize(2);
    assertThat(direct.hasMessages()).isFalse();
  }

  @Test
  void replica_isForgotten_onceItHasLeft() {
    ReplicaId four = new ReplicaId(4);
    peers.connect(four, direct.getRef());
    peers.membersAre(new Configuration(List.of(ONE, new ReplicaId(3)), List.of()));
    peers.send(TWO, HEARTBEAT, 0);
    assertThat(stable.hasMessages()).isFalse();
    peers.send(four, HEARTBEAT, 0); // it is to come
    assertThat(direct.getAllReceived()).hasSize(1);
  }

  @Test
  void misdirectedMessages_areNotAccepted() {
    long group = PeerMessage.group(spec);
    assertThat(PeerMessage.group(spec("d", 1))).isNotEqualTo(group);
    assertThat(PeerMessage.group(spec("c", 2))).isNotEqualTo(group);
    assertThat(peers.accepts(new PeerMessage(group + 1, TWO, ONE, RARE), 0)).isFalse();
    assertThat(peers.accepts(new PeerMessage(group, TWO, new ReplicaId(3), RARE), 0)).isFalse();
    assertThat(peers.accepts(new PeerMessage(group, ONE, ONE, RARE), 0)).isFalse();
    assertThat(peers.accepts(new PeerMessage(group, TWO, ONE, RARE), 0)).isTrue();
  }

  /** The fingerprint is part of every message: it must not change from release to release. */
  @Test
  void group_isTheSame_inEveryRelease() {
    assertThat(PeerMessage.group(spec("cluster", 7))).isEqualTo(GROUP_OF_CLUSTER_7);
  }

  private static final long GROUP_OF_CLUSTER_7 = 2974602053068531283L;

  @Test
  void answers_tellThePeerLevel() {
    peers.send(TWO, new HeartbeatAck(1, 6), 0);

    assertThat(((PeerMessage) stable.receiveMessage()).level()).isEqualTo(FormatLevel.NEWEST_PEER);
  }

  @Test
  void peerLevel_isThatOfTheLastAnswer() {
    assertThat(peers.reads(TWO, FormatLevel.BASE_PEER)).isFalse();
    answerAt(FormatLevel.BASE_PEER + 1);
    assertThat(peers.reads(TWO, FormatLevel.BASE_PEER + 1)).isTrue();
    answerAt(FormatLevel.BASE_PEER);
    assertThat(peers.reads(TWO, FormatLevel.BASE_PEER + 1)).isFalse();
    assertThat(peers.reads(TWO, FormatLevel.BASE_PEER)).isTrue();
  }

  @Test
  @DisplayName("114: an entry is sent only to a release that can execute it")
  void entries_goToEveryReplica_unlessItsReleaseIsUnsupported() {
    LogEntry entry = new LogEntry(1, 1, 0, EntryKind.HOSTED, Payload.EMPTY);
    RaftMessage append = new AppendRequest(1, LogPosition.ZERO, List.of(entry), 0);
    peers.send(TWO, append, 0);
    assertThat(stable.getAllReceived()).as("before any answer").hasSize(1);

    for (int level : new int[] {0, FormatLevel.BASE_PEER, FormatLevel.BASE_PEER - 1}) {
      answerAt(level);
      peers.send(TWO, append, 0);
      assertThat(stable.getAllReceived()).hasSize(level == FormatLevel.BASE_PEER ? 1 : 0);
      peers.send(TWO, HEARTBEAT, 0);
      assertThat(stable.getAllReceived()).as("its answer shows an upgrade").hasSize(1);
    }
  }

  @Test
  void unsupportedRelease_isLoggedOnce_withTheStepsToTake() {
    Logger logger = (Logger) LoggerFactory.getLogger(Peers.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      answerAt(FormatLevel.BASE_PEER);
      answerAt(FormatLevel.BASE_PEER - 1);
      answerAt(FormatLevel.BASE_PEER - 1);
    } finally {
      logger.detachAppender(lines);
    }

    assertThat(lines.list)
        .singleElement()
        .asString()
        .contains("[ERROR] Replica 2 of partition 1", "start it from the same directory");
  }

  private void answerAt(int level) {
    RaftMessage ack = new HeartbeatAck(1, 7);
    var answer = new PeerMessage(PeerMessage.group(spec), TWO, ONE, null, null, ack, level);
    assertThat(peers.accepts(answer, 0)).isTrue();
  }
}
