package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.cluster.nodesim.ApplicationCluster.KEYS;

import java.net.BindException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** {@code RaftNode.serve} keeps a server open only while its node can serve. */
class ApplicationServerTest {

  private final ApplicationCluster cluster = new ApplicationCluster(3, Map.of());
  private final List<String> events = new ArrayList<>();

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void server_opensWhenReadyAndFinishesItsRequestsBeforeTheStop(boolean wholeProcess) {
    NodeProcess first = startAlone();
    var opened = serve(first, () -> openServer(first));
    cluster.pass(20);
    assertThat(events).isEmpty();

    cluster.start().answer(opened);
    assertThat(events).containsExactly("opened, ready: true");

    stop(first, wholeProcess);
    assertThat(events).containsExactly("opened, ready: true", "last request: Committed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void node_stops_whileItsServerHangs(boolean wholeProcess) {
    NodeProcess first = startAlone();
    AutoCloseable hanging =
        () -> {
          events.add("closing");
          ProcessEnvironment.of(first.system()).sleep(Duration.ofDays(1));
        };
    cluster.start().answer(serve(first, () -> hanging));

    stop(first, wholeProcess);

    assertThat(events).containsExactly("closing");
  }

  @Test
  @Tag("long")
  void server_opensAfterAMinute_ifAStartedNodeStaysUnready() {
    NodeProcess first = startAlone();
    cluster.start().node(2).kill();
    cluster.node(3).kill();
    cluster.pass(20);

    var opened = serve(first, () -> openServer(first));
    cluster.pass(50);
    assertThat(events).isEmpty();

    cluster.answer(opened);
    assertThat(events).containsExactly("opened, ready: false");
  }

  @Test
  void server_neverOpens_ifTheNodeStopsFirst() {
    NodeProcess first = startAlone();
    var opened = serve(first, () -> openServer(first));
    cluster.pass(5);

    stop(first, true);

    assertThatThrownBy(() -> cluster.answer(opened)).hasMessageContaining("its node has stopped");
    assertThat(events).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void process_endsWithTheCodeOfTheCause_ifTheServerDoesNotOpen(boolean isPortInUse) {
    NodeProcess first = startAlone();
    List<Machine.Exit> exits = new ArrayList<>();
    cluster.start().node(1).onExit(exits::add);

    var opened =
        serve(
            first,
            () -> {
              String text = "cannot listen at 8081";
              throw new CompletionException(
                  isPortInUse ? new BindException(text) : new IllegalArgumentException(text));
            });

    assertThatThrownBy(() -> cluster.answer(opened)).hasMessageContaining("cannot listen at 8081");
    cluster.until("the process has ended", () -> !exits.isEmpty());
    assertThat(exits.get(0).code()).isEqualTo(isPortInUse ? 75 : 78);
  }

  /** Returns a server whose last request needs longer than one phase of the shutdown. */
  private AutoCloseable openServer(NodeProcess at) {
    ProcessEnvironment process = ProcessEnvironment.of(at.system());
    events.add("opened, ready: " + process.join(at.node().ready()));
    return () -> {
      process.sleep(Duration.ofSeconds(7));
      String key = KEYS.get(0);
      var sent = at.client(key).propose(key, key + " last");
      events.add("last request: " + process.join(sent).getClass().getSimpleName());
    };
  }

  private NodeProcess startAlone() {
    cluster.node(1).start();
    NodeProcess first = Objects.requireNonNull(cluster.node(1).process());
    cluster.until("the node exists", first::hasNode);
    return first;
  }

  private static CompletableFuture<Done> serve(NodeProcess at, Callable<AutoCloseable> opener) {
    return ApplicationCluster.send(at, () -> at.node().serve(opener));
  }

  private void stop(NodeProcess first, boolean wholeProcess) {
    if (wholeProcess) {
      cluster.node(1).stop();
      cluster.until("the process has ended", () -> cluster.node(1).process() == null);
    } else {
      cluster.answer(ApplicationCluster.send(first, () -> first.node().stop()));
    }
  }
}
