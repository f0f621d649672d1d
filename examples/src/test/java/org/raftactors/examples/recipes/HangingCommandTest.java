package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.TicketOperators;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.StateStore;

/** Commands that hang on the threads of a real node. */
@Tag("release")
@Tag("nodes")
class HangingCommandTest {

  private static final Duration CEILING = Duration.ofSeconds(60);
  private static final Semaphore GATE = new Semaphore(0);

  private static final class Waiting implements DiskMachine<String, String, String> {
    @Override
    public String apply(ApplyContext context, String command, DiskState state) {
      if (command.equals("deaf")) {
        GATE.acquireUninterruptibly();
        return "done";
      }
      try {
        GATE.acquire();
        return "done";
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public String query(String query, DiskState state) {
      return query;
    }
  }

  private static RaftApplication<String, String, String> application(ActorSystem<?> system) {
    var codecs = new Codecs<>(TEXT, TEXT, TEXT).withKeys(command -> "big shop", key -> key);
    return RaftApplication.of(codecs, StateStore.get(system).recording(new Waiting()));
  }

  @Test
  void operator_resumesTheKeyAndStopsTheNode_whileACommandHangs() throws Exception {
    String settings = "raft-actors { node.partitions = 1, recording.command-timeout = 1s }";
    var builder = TestCluster.builderPerSystem(HangingCommandTest::application);
    try (TestCluster cluster = builder.nodes(1).settings(settings).start()) {
      NodeId node = cluster.nodes().get(0);
      ActorSystem<Void> system = cluster.system(node);
      var client = cluster.client(node, application(system));
      int port = cluster.await(TicketOperators.serve(system, 0)).localAddress().getPort();

      assertThat(cluster.await(client.propose("big shop", "wait", CEILING)))
          .asString()
          .contains("key-suspended");
      assertThat(admin(port, "explain"))
          .contains("key-suspended", "`resume-key 1 --key $'big\\x20shop'`", "java.lang.String");
      assertThat(admin(port, "resume-key", "1", "--key", "other")).contains("not suspended");
      assertThat(admin(port, "resume-key", "1", "--key", "big shop", "--grant", "2h"))
          .contains("1 hour");
      assertThat(admin(port, "resume-key", "1", "--key", "big shop", "--grant", "5m"))
          .contains("is resumed");

      var unused = client.propose("big shop", "deaf", CEILING);
      await().atMost(CEILING).until(GATE::hasQueuedThreads);
      // This runs once all actors have stopped, and spares the state store its wait for the
      // command.
      system.classicSystem().registerOnTermination((Runnable) GATE::release);
      system.terminate();
      assertThat(system.getWhenTerminated()).succeedsWithin(CEILING);
    } finally {
      GATE.release();
    }
  }

  private static String admin(int port, String... arguments) throws InterruptedException {
    var bytes = new ByteArrayOutputStream();
    var out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    new AdminTool("admin", "NODES", "http://127.0.0.1:" + port).run(List.of(arguments), out, out);
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
