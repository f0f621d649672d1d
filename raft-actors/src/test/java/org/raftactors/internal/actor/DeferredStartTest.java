package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.Codecs;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.RejectReason;
import org.raftactors.TransferLeadership;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.Heartbeat;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.PreVoteResponse;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.StartReplica;
import org.raftactors.internal.support.util.KeptJournals;

/** No election timeout ends in these tests: whoever leads has campaigned at once. */
class DeferredStartTest {

  private static final ReplicaId FIRST = new ReplicaId(1);
  private static final ReplicaId CANDIDATE = new ReplicaId(2);
  private static final ReplicaId THIRD = new ReplicaId(3);

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private final TestPartition partition =
      new TestPartition(
          kit,
          3,
          "raft-actors.partition { lease-reads = on, election-timeout-min = 10m,"
              + " election-timeout-max = 20m, write-stall-timeout = 1h, apply-stall-timeout = 1h }",
          Ledger::new);
  private final Map<ReplicaId, ActorRef<RaftPartition.Command>> replicas =
      new ConcurrentHashMap<>();
  private final Set<ReplicaId> over = ConcurrentHashMap.newKeySet();
  private final TestProbe<ProposalResult<String>> client = TestProbe.create(kit.system());

  private volatile boolean hadJournals;
  private volatile Duration leap = Duration.ZERO;

  private final class Surroundings implements ReplicaLookup, ReplicaNode, DeferredStart {
    private final ReplicaId self;

    Surroundings(ReplicaId self) {
      this.self = self;
    }

    @Override
    public ReplicaNode node() {
      return this;
    }

    @Override
    public Optional<ActorRef<RaftPartition.Command>> find(ReplicaId replica) {
      return Optional.ofNullable(replicas.get(replica));
    }

    @Override
    public Optional<DeferredStart> deferredStart() {
      return Optional.of(this);
    }

    /** Only the messages of its peers start the third. */
    @Override
    public List<ReplicaId> candidates() {
      return List.of(CANDIDATE, FIRST);
    }

    @Override
    public boolean hadJournal() {
      return hadJournals;
    }

    @Override
    public void begun() {}

    @Override
    public void ended() {
      over.add(self);
    }
  }

  private final class LeapingClock implements ReplicaClock {
    @Override
    public long nanos() {
      return ReplicaClock.of(ProcessEnvironment.real()).nanos() + leap.toNanos();
    }

    @Override
    public long wallClockMillis() {
      return System.currentTimeMillis();
    }
  }

  private void spawn(ReplicaId id) {
    ReplicaEnvironment environment =
        RealEnvironments.of(
            new LeapingClock(),
            Random::new,
            cause -> {},
            SnapshotLimits::get,
            system -> ReplicaLinks.NONE);
    var blueprint =
        new ReplicaBlueprint<>(
            partition.settings(),
            partition.spec(id),
            new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
            any -> new Ledger(),
            (KeptJournals) failure -> false,
            environment.with(new Surroundings(id)));
    replicas.put(id, kit.spawn(PartitionParent.create(blueprint, Map.of())));
  }

  private ActorRef<RaftPartition.Command> ref(ReplicaId id) {
    return Objects.requireNonNull(replicas.get(id));
  }

  private void propose(ReplicaId at, String command) {
    ref(at).tell(Propose.of(PlainCodecs.TEXT, command, client.ref()));
  }

  private PartitionStatus describe(ReplicaId id) {
    TestProbe<PartitionStatus> probe = TestProbe.create(kit.system());
    ref(id).tell(new Describe(probe.ref()));
    return probe.receiveMessage(TestPartition.CEILING);
  }

  @Test
  void questionsAndTransfers_startNothing() {
    spawn(FIRST);
    ref(FIRST).tell(new TransferLeadership(Optional.empty(), kit.system().ignoreRef()));

    assertThat(List.of(describe(FIRST), describe(FIRST))).allMatch(PartitionStatus::deferred);
  }

  @Test
  void firstRequests_startAllReplicasAndAreCommitted() {
    partition.ids().forEach(this::spawn);
    propose(CANDIDATE, "a");
    propose(CANDIDATE, "b");

    assertThat(client.receiveSeveralMessages(2, TestPartition.CEILING))
        .hasOnlyElementsOfType(ProposalResult.Committed.class);
    await()
        .atMost(TestPartition.CEILING)
        .until(() -> over.containsAll(List.of(FIRST, CANDIDATE, THIRD)));
  }

  @Test
  void replicaThatIsAsked_letsTheCandidateLeadAndNamesIt() {
    partition.ids().forEach(this::spawn);
    propose(FIRST, "a");

    assertThat(client.receiveMessage(TestPartition.CEILING))
        .isEqualTo(
            new ProposalResult.Rejected<>(
                RejectReason.NOT_LEADER, Optional.of(CANDIDATE), Duration.ZERO));
  }

  @Test
  void heldRequests_areRefused_whenTooManyWait() {
    spawn(FIRST);
    for (int i = 0; i <= StartGate.MOST_REQUESTS; i++) {
      propose(FIRST, "a");
    }

    assertThat(client.receiveSeveralMessages(StartGate.MOST_REQUESTS + 1, TestPartition.CEILING))
        .hasOnlyElementsOfType(ProposalResult.Rejected.class);
  }

  @Test
  void heldRequest_isRefused_whenTheActorStops() {
    spawn(FIRST);
    propose(FIRST, "a");
    assertThat(describe(FIRST).deferred()).isFalse();
    kit.stop(ref(FIRST), TestPartition.CEILING);

    assertThat(client.receiveMessage(TestPartition.CEILING))
        .isInstanceOf(ProposalResult.Rejected.class);
  }

  @Test
  void replica_keepsItsPromise_whenItCrashesDuringItsStart() {
    TestProbe<RaftPartition.Command> others = TestProbe.create(kit.system());
    replicas.put(THIRD, others.ref());
    long group = PeerMessage.group(partition.spec(FIRST));
    spawn(FIRST);
    assertThat(describe(FIRST).deferred()).isTrue();
    leap = Duration.ofHours(1);
    partition.store(FIRST).failNextWrite(true);

    ref(FIRST).tell(new PeerMessage(group, CANDIDATE, FIRST, new Heartbeat(1, 0, 1)));
    await()
        .atMost(TestPartition.CEILING)
        .until(() -> describe(FIRST), status -> status.term() == 1 && status.leader().isEmpty());
    ref(FIRST).tell(new PeerMessage(group, THIRD, FIRST, new PreVoteRequest(2, LogPosition.ZERO)));

    assertThat(
            Stream.generate(
                    () -> ((PeerMessage) others.receiveMessage(TestPartition.CEILING)).message())
                .filter(PreVoteResponse.class::isInstance)
                .findFirst())
        .contains(new PreVoteResponse(1, false));
  }

  @Test
  void replica_fails_whenItsJournalHasGoneWhileItWaited() {
    hadJournals = true;
    spawn(FIRST);
    ref(FIRST).tell(StartReplica.now());

    PartitionStatus status =
        await()
            .atMost(TestPartition.CEILING)
            .until(() -> describe(FIRST), seen -> seen.state() != PartitionStatus.State.RESTORING);
    assertThat(status.state()).isEqualTo(PartitionStatus.State.FAILED);
  }
}
