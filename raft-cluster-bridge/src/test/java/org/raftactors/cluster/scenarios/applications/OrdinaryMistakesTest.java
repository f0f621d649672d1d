package org.raftactors.cluster.scenarios.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.PartitionId;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.slf4j.LoggerFactory;

/** Mistakes that are easy to make in a first application, and what the answers and the log say. */
@Tag("release")
@Tag("nodes")
class OrdinaryMistakesTest {
  private static final String ONE_PARTITION = "raft-actors.node.partitions = 1";
  private static final Codecs<String, String, String> CODECS =
      new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT);

  private final Logger logger = (Logger) LoggerFactory.getLogger("org.raftactors");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @TempDir private Path directory = Path.of("");

  /** Has the method bodies that an IDE generates. */
  @SuppressWarnings("NullAway")
  private static class Unfinished implements StateMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command) {
      return null;
    }

    @Override
    public String query(String query) {
      return null;
    }

    @Override
    public SnapshotView snapshot() {
      return null;
    }

    @Override
    public void restore(SnapshotReader in) {}
  }

  @BeforeEach
  void listen() {
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  private List<String> lines() {
    return log.list.stream()
        .map(
            event ->
                event.getFormattedMessage()
                    + (event.getThrowableProxy() == null
                        ? ""
                        : ThrowableProxyUtil.asString(event.getThrowableProxy())))
        .toList();
  }

  private void awaitLine(String text) {
    await()
        .atMost(LONG)
        .untilAsserted(() -> assertThat(lines()).anyMatch(line -> line.contains(text)));
  }

  @Test
  void methodThatReturnsNull_isNamedInTheLog() {
    var application = RaftApplication.of(CODECS, partition -> new Unfinished());
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RaftNode node = cluster.up("n1", application, ONE_PARTITION).node();
      cluster.awaitReady();
      var client = node.client(application);
      var lost = new ProposalResult.Unknown<String>(UnknownReason.RESULT_LOST);

      assertThat(done(client.propose("a", "a", LONG))).isEqualTo(lost);
      awaitLine("StateMachine.apply returned null");
      assertThat(done(client.proposeOnce("a", "a", RequestId.of("id", ""), LONG))).isEqualTo(lost);

      Rejection read = (Rejection) done(client.read("a", "a", ReadLevel.LINEARIZABLE, LONG));
      assertThat(read.cause()).isEqualTo(RejectCause.QUERY_FAILED);
      assertThat(read.retryCanHelp()).isFalse();
      awaitLine("StateMachine.query returned null");

      assertThat(done(node.takeSnapshot(new PartitionId(1), LONG)))
          .asString()
          .contains("StateMachine.snapshot() returned null");
      awaitLine("StateMachine.snapshot() returned null");
    }
  }

  @Test
  void healthAndLog_nameOnlyTheClass_whenTheFactoryThrows() {
    RaftApplication<String, String, String> application =
        RaftApplication.of(
            CODECS,
            partition -> {
              throw new IllegalStateException("no database");
            });
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RealCluster.Running running = cluster.up("n1", application, ONE_PARTITION);
      done(running.started());

      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(done(running.node().health()).problems())
                      .anyMatch(problem -> problem.contains("IllegalStateException")));
      assertThat(done(running.node().ready())).isFalse();
      awaitLine("cannot make its state machine: java.lang.IllegalStateException");
      assertOnlyTheStatusShows("no database", running.node());
    }
  }

  private void assertOnlyTheStatusShows(String message, RaftNode node) {
    await().atMost(LONG).until(() -> done(node.partitions()).toString().contains(message));
    assertThat(done(node.health()).problems()).noneMatch(problem -> problem.contains(message));
    assertThat(lines()).noneMatch(line -> line.contains(message));
  }

  @Test
  void healthAndLog_hideTheMessage_whenApplyThrows() {
    StateMachine<String, String, String> failing =
        new Unfinished() {
          @Override
          public String apply(ApplyContext context, String command) {
            throw new IllegalStateException("no seat ] for\n" + command);
          }
        };
    var application = RaftApplication.of(CODECS, partition -> failing);
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      RaftNode node = cluster.up("n1", application, ONE_PARTITION).node();
      cluster.awaitReady();

      var unused = node.client(application).propose("a", "alice", LONG);

      awaitLine("has FAILED");
      assertOnlyTheStatusShows("alice", node);
    }
  }

  @Test
  void instanceOfTwoApplications_isRefused() {
    Register singleton = new Register();
    var shared = RaftApplication.of(Register.APPLICATION.codecs(), partition -> singleton);
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      cluster.up("n1", shared, List.of(NamedApplication.of("jobs", 1, shared)), ONE_PARTITION);

      awaitLine("already uses: the factory must make a new state machine for each call");
    }
  }

  @Test
  void instanceOfTwoGroups_isRefused() {
    Register singleton = new Register();
    var shared = RaftApplication.of(Register.APPLICATION.codecs(), partition -> singleton);
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFactory.parseMap(
                Map.of("raft-actors.persistence.rocksdb.store.directory", directory.toString())));
    try {
      kit.spawn(RaftGroup.of(kit.system(), "ledger", 1, shared).replica(1));
      kit.spawn(RaftGroup.of(kit.system(), "jobs", 1, shared).replica(1));

      awaitLine("a replica of another group or cluster, already uses: the factory must make");
    } finally {
      ActorTestKit.shutdown(kit.system(), LONG);
    }
  }

  @Test
  void groupWithoutAMajority_namesItsMissingReplicas() {
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFactory.parseMap(
                Map.of("raft-actors.persistence.rocksdb.store.directory", directory.toString())));
    try {
      kit.spawn(RaftGroup.of(kit.system(), "ledger", 3, Register.APPLICATION).replica(2));

      awaitLine("group 'ledger' needs 2 of its 3 replicas, but has not found the replicas [1, 3]");
    } finally {
      ActorTestKit.shutdown(kit.system(), LONG);
    }
  }

  @Test
  void unreachableMemberWithoutANode_isLeftToPekko() {
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      ActorSystem<?> system = cluster.up("n1", ONE_PARTITION).system();
      cluster.awaitReady();
      Member self = Cluster.get(system).selfMember();
      // The address has no host, so nothing can be sent to it.
      UniqueAddress nowhere = new UniqueAddress(new Address("pekko", "web"), 1L);
      Member web = new Member(nowhere, 1, self.status(), self.roles(), self.appVersion());

      for (Member member : List.of(web, self)) {
        system.classicSystem().eventStream().publish(new ClusterEvent.UnreachableMember(member));
      }

      awaitLine("node n1 at " + self.address() + " is unreachable");
      assertThat(lines()).filteredOn(line -> line.contains("is unreachable")).hasSize(1);
    }
  }
}
