package org.raftactors.examples.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.TicketOperators;
import org.raftactors.metrics.RaftMetrics;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * An operator looks at failing calls, pauses and cancels them, and resumes them after a restore.
 */
@Tag("release")
@Tag("nodes")
class OperatedCallsTest {

  private static final Duration CEILING = Duration.ofSeconds(60);

  /** These need two pages of the command {@code rows}. */
  private static final int CALLS = 120;

  record Charge(int cents) {}

  private static final class Invoices implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      Rows rows = state.of("ann");
      rows.put("status", String.class, "open");
      for (int cents = 1; cents < CALLS; cents++) {
        rows.call(new Charge(cents));
      }
      return rows.call(new Charge(CALLS), context.timestamp().plus(Duration.ofDays(1)), "late");
    }

    @Override
    public String query(String query, DiskState state) {
      return query;
    }
  }

  private final Set<Integer> charged = ConcurrentHashMap.newKeySet();
  private volatile boolean isDown = true;
  private int port;

  private RaftApplication<String, String, String> application(ActorSystem<?> system) {
    Calls<String> calls =
        Calls.of(String.class)
            .on(
                "charge",
                Charge.class,
                (attempt, charge) -> {
                  if (isDown) {
                    throw new IOException("secret");
                  }
                  charged.add(charge.cents());
                  return null;
                });
    var codecs = new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> "ann", key -> key);
    return RaftApplication.of(codecs, StateStore.get(system).recording(new Invoices(), calls));
  }

  @Test
  void restoredCluster_callsNobody_untilItsOperatorResumesTheCalls(@TempDir Path scratch) {
    var builder = TestCluster.builderPerSystem(this::application);
    try (var cluster = builder.nodes(1).settings("raft-actors.node.partitions = 1").start()) {
      NodeId node = cluster.nodes().get(0);
      ActorSystem<Void> system = serve(cluster, node);
      var client = cluster.client(node, application(system));
      String id =
          cluster.await(client.proposeOnce("issue", RequestId.forCommand("a"))).resultOrThrow();

      List<String> rows = admin("rows", "ann").lines().toList();
      assertThat(rows).filteredOn(line -> line.startsWith("call charge ")).hasSize(CALLS);
      assertThat(rows).doesNotHaveDuplicates().last().asString().startsWith("row 'status'");
      assertThat(rows)
          .filteredOn(line -> line.contains(id))
          .satisfiesExactly(
              call -> assertThat(call).endsWith("= {\"cents\":120}"),
              deadline -> assertThat(deadline).startsWith("scheduled").contains("late"));
      assertThat(awaitFinding("java.io.IOException")).doesNotContain("secret");
      assertMeters(system);

      String backup = scratch.resolve("a.backup").toString();
      admin("backup", "--out", backup);
      cluster.stop(node);
      cluster.wipe(node);
      isDown = false;
      assertThat(admin("restore", "--from", backup, "--data-dir", "" + cluster.directory(node)))
          .contains("resume");
      cluster.start(node);
      cluster.awaitReady();
      serve(cluster, node);
      awaitFinding("`resume`");
      // A new leader would wait for four seconds even if nothing held its calls.
      await().during(Duration.ofSeconds(6)).atMost(CEILING).until(charged::isEmpty);

      assertThat(admin("resume")).contains("is resumed");
      await().atMost(CEILING).until(() -> charged.size() == CALLS);
      await().atMost(CEILING).until(() -> !admin("explain").contains("calls-waiting"));
    }
  }

  @Test
  void operator_listsPausesAndCancelsCalls_byTheCommandLine() {
    var builder = TestCluster.builderPerSystem(this::application);
    try (var cluster = builder.nodes(1).settings("raft-actors.node.partitions = 2").start()) {
      NodeId node = cluster.nodes().get(0);
      var client = cluster.client(node, application(serve(cluster, node)));
      assertThat(admin("calls")).contains("No such call");
      assertThat(admin("pause-calls", "chrage")).contains("'chrage'", "['charge']");
      assertThat(admin("pause-calls", "charge")).contains("All nodes have paused");
      isDown = false;
      String id =
          cluster.await(client.proposeOnce("issue", RequestId.forCommand("a"))).resultOrThrow();

      List<String> first = admin("calls", "--kind", "charge").lines().toList();
      assertThat(first).hasSize(102).first().asString().contains("KEY", "AGE", "DEADLINE");
      String page = first.get(101).replaceAll(".* --page ", "");
      assertThat(admin("calls", "--page", page).lines()).hasSize(1 + CALLS - 100);
      assertThat(admin("calls", "--all").lines()).hasSize(1 + CALLS).doesNotHaveDuplicates();
      assertThat(admin("calls", "--older-than", "1d")).contains("No such call");
      assertThat(admin("calls", "--page", "x")).contains("parameter page is 'x'");

      assertThat(admin("cancel-calls", "ann")).contains("either KEY and ID");
      assertThat(admin("cancel-calls", "--kind", "charge")).contains("--older-than");
      assertThat(admin("cancel-calls", "bob", id)).contains("'bob' has no pending call");
      assertThat(admin("cancel-calls", "--kind", "charge", "--older-than", "1d"))
          .contains("Cancelled calls: 0.");
      assertThat(admin("cancel-calls", "ann", id)).contains("Cancelled calls: 1.");
      // Each command of this state machine makes its calls again, the deadline's command included.
      await()
          .atMost(CEILING)
          .until(() -> admin("calls", "--all", "--older-than", "1s").lines().count() == 2 * CALLS);
      assertThat(admin("cancel-calls", "--kind", "charge", "--older-than", "1s"))
          .contains("Cancelled calls: 1.", "no deadline", "--silently");
      assertThat(charged).isEmpty();

      assertThat(admin("unpause-calls", "charge")).contains("not paused");
      await().atMost(CEILING).until(() -> charged.size() == CALLS);
    }
  }

  private static void assertMeters(ActorSystem<?> system) {
    var registry = new SimpleMeterRegistry();
    try (RaftMetrics metrics = RaftMetrics.of(system)) {
      metrics.bindTo(registry);
      assertThat(registry.get("raft.calls.waiting").tag("kind", "charge").gauge().value())
          .isEqualTo(CALLS);
      assertThat(registry.get("raft.calls.oldest").gauge().value()).isGreaterThan(9);
      var attempts = registry.get("raft.calls.attempts").tag("outcome", "failed");
      assertThat(attempts.functionCounter().count()).isPositive();
    }
  }

  private String awaitFinding(String words) {
    return await()
        .atMost(CEILING)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> admin("explain").replaceAll("\\s+", " "),
            text -> text.contains("120 calls of the kind 'charge'") && text.contains(words));
  }

  private ActorSystem<Void> serve(TestCluster cluster, NodeId node) {
    port = cluster.await(TicketOperators.serve(cluster.system(node), 0)).localAddress().getPort();
    return cluster.system(node);
  }

  private String admin(String... arguments) {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, UTF_8);
    try {
      new AdminTool("admin", "NODES", "http://127.0.0.1:" + port).run(List.of(arguments), out, out);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return bytes.toString(UTF_8);
  }
}
