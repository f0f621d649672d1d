package org.raftactors.cluster.scenarios.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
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
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.runtime.state.NodeApplications;
import org.raftactors.state.RaftView;

/** A client or a stream of the main application that was meant for a named application. */
@Tag("release")
@Tag("nodes")
class WrongApplicationTest {

  interface Payment {}

  record Deposit(String account) implements Payment {}

  /** Has the same bytes as a deposit. */
  record Audit(String account) {}

  private final List<Object> applied = new CopyOnWriteArrayList<>();

  private <C> RaftApplication<C, String, String> application(Codec<C> commands) {
    return RaftApplication.of(
        new Codecs<>(commands, PlainCodecs.TEXT, PlainCodecs.TEXT),
        partition ->
            new StateMachine<C, String, String>() {
              @Override
              public String apply(ApplyContext context, C command) {
                applied.add(command);
                return "done";
              }

              @Override
              public String query(String query) {
                return query;
              }

              @Override
              public SnapshotView snapshot() {
                return SnapshotView.of(new byte[0]);
              }

              @Override
              public void restore(SnapshotReader in) {}
            });
  }

  private Map<String, String> namedTypes(Codec<?> main, Codec<?> named) {
    var other = NamedApplication.of("other", 1, application(named));
    var types =
        new NodeApplications(application(main), List.of(other), List.of(), () -> null).namedTypes();
    types.remove(NodeApplications.formatOf(other.application().codecs()));
    return types;
  }

  @Test
  void views_areRefused_ifTheApplicationDoesNotRecord() {
    var views = List.of(RaftView.of("all", "", String.class, text -> List.of()));
    var main = application(PlainCodecs.TEXT);

    assertThatThrownBy(() -> new NodeApplications(main, List.of(), views, () -> null))
        .hasMessageContaining("StateStore.recording");
  }

  @Test
  void classThatTheMainApplicationMayUse_isNotRefused() {
    Codec<Deposit> deposits = CborCodec.of(Deposit.class);
    assertThat(namedTypes(CborCodec.of(Audit.class), deposits))
        .containsExactly(Map.entry(Deposit.class.getName(), "other"));
    assertThat(namedTypes(deposits, deposits)).isEmpty();
    assertThat(namedTypes(CborCodec.of(Payment.class), deposits)).isEmpty();
    assertThat(namedTypes(deposits, CborCodec.of(Payment.class))).isEmpty();
    assertThat(namedTypes(PlainCodecs.BYTES, deposits)).isEmpty();
    assertThat(namedTypes(deposits, CborCodec.of(Map.class))).isEmpty();
  }

  @Test
  void codecsOfTwoApplications_areRefused_untilTheClientNamesOne(@TempDir Path directory) {
    var main = application(PlainCodecs.TEXT);
    var notes = NamedApplication.of("notes", 1, application(PlainCodecs.TEXT));
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      cluster.up("n1", main, List.of(notes), "raft-actors.node.partitions = 1");
      RaftRemote remote = RaftRemote.get(cluster.remote(""));
      done(remote.mainClient(main.codecs()).propose("a", "meant", LONG)).resultOrThrow();

      assertThatThrownBy(
              () -> done(remote.client(notes.application().codecs()).propose("a", "lost")))
          .hasMessageContainingAll("named application 'notes'", "mainClient");

      assertThat(applied).containsExactly("meant");
    }
  }

  @Test
  void codecsOfANamedApplication_neverReachTheMainApplication(@TempDir Path directory) {
    var main = application(CborCodec.of(Deposit.class));
    var audits = NamedApplication.of("audits", 1, application(CborCodec.of(Audit.class)));
    var codecs = audits.application().codecs().withKeys(Audit::account);
    try (RealCluster cluster = new RealCluster(directory, "n1")) {
      ActorSystem<Void> system =
          ActorSystem.create(
              Behaviors.empty(), "node-test", NodeConfigs.of("n1", cluster.roster, directory));
      try {
        RaftNode node = RaftNode.get(system);
        done(node.start(main, List.of(audits)));
        done(node.client(main).read("a", "a", ReadLevel.LINEARIZABLE, LONG));

        // A program makes its first requests before a node has answered.
        RaftRemote remote =
            RaftRemote.get(cluster.remote("raft-actors.remote.probe-interval = 100ms"));
        var wrong = remote.client(codecs);
        Duration within = Duration.ofSeconds(6);
        List<CompletionStage<?>> early = new ArrayList<>();
        try {
          early.add(wrong.propose("a", new Audit("a"), within));
          early.add(wrong.proposeOnce("a", new Audit("a"), RequestId.of("id", ""), within));
          early.add(wrong.read("a", "a", ReadLevel.LINEARIZABLE, within));
        } catch (IllegalArgumentException e) {
          assertThat(e).hasMessageContaining("named application 'audits'"); // The node was faster.
        }
        assertThat(done(remote.client(main.codecs()).propose("b", new Deposit("b"), LONG)))
            .isInstanceOf(ProposalResult.Committed.class);
        assertThat(done(remote.client(audits).propose("c", new Audit("c"), LONG)))
            .isInstanceOf(ProposalResult.Committed.class);
        for (CompletionStage<?> request : early) {
          // On a slow machine, the deadline may pass before the node answers.
          assertThat(done(request))
              .isInstanceOfSatisfying(
                  Rejection.class,
                  no ->
                      assertThat(no.cause())
                          .isIn(RejectCause.WRONG_APPLICATION, RejectCause.CLUSTER_NOT_REACHED));
        }

        var again = application(CborCodec.of(Audit.class));
        for (var client : List.of(wrong, node.client(again))) {
          assertThatThrownBy(() -> client.propose("a", new Audit("a")))
              .hasMessageContaining("named application 'audits'");
          assertThatThrownBy(() -> client.read("a", "a", ReadLevel.LINEARIZABLE))
              .hasMessageContaining("named application 'audits'");
        }
        PartitionId partition = node.partitionFor("b");
        for (var streams : List.of(remote.streams(codecs), node.streams(again))) {
          assertThatThrownBy(() -> done(streams.fromStart(partition).runWith(Sink.head(), system)))
              .hasStackTraceContaining("named application 'audits'");
        }
        assertThat(applied).containsExactly(new Deposit("b"), new Audit("c"));
      } finally {
        ActorTestKit.shutdown(system, LONG);
      }
    }
  }
}
