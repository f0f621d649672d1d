package org.raftactors.examples.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.process.Folders;
import org.raftactors.fixtures.Installed;

/**
 * Three nodes of the starter project serve again soon after a fault of a real network, and their
 * money is exact. The back-off of Linux's TCP has no virtual time, so these tests judge real time.
 */
@Tag("release")
@Tag("network")
class NetworkIT {

  /** The simulation's judge of healing has the same bound. */
  private static final int HEALING_SECONDS = 10;

  private static final Pattern BREAK = Pattern.compile("are reset|replication link to .* closed");
  private static final Path LOGS = Path.of("target/process-tests/NetworkIT").toAbsolutePath();
  private static final Starter STARTER =
      new Starter(
          "wallet",
          Path.of("../..").toAbsolutePath().normalize(),
          List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));

  private static @Nullable Network network;
  private static StarterService wallet;
  private static NetworkTrial trial;

  @BeforeAll
  static void startNodes() throws Exception {
    Optional<String> obstacle = Network.obstacle();
    Installed.require(obstacle.isEmpty(), obstacle.orElse(""));
    Folders.delete(Files.createDirectories(LOGS));
    network = new Network();
    wallet =
        new StarterService(
            STARTER, Stream.generate(network::addMachine).limit(3).toList(), 40, LOGS);
    wallet.start();
    wallet.openAccounts();
    trial = new NetworkTrial(network, wallet, 2 * HEALING_SECONDS);
  }

  @AfterAll
  static void killNodes() {
    if (network != null) {
      network.close();
    }
  }

  @Test
  void service_returns_afterAFirewallForgetsItsConnections() throws Exception {
    assertHealed(trial.forget());
  }

  @Test
  void service_returns_afterACutOfAMinute() throws Exception {
    assertHealed(trial.cut(60));
  }

  @Test
  void service_returns_afterAMachineVanishes() throws Exception {
    assertHealed(trial.vanish());
  }

  @Test
  void service_returns_afterAMachineReboots() throws Exception {
    assertHealed(trial.reboot(60));
  }

  /** The node lacks about 2 MB of log, which its link carries in 16 s. */
  @Test
  void node_catchesUpWithoutAReset_overANarrowLink() throws Exception {
    Network router = Objects.requireNonNull(network);
    Node late = wallet.nodes().get(2);
    Network.Machine machine = (Network.Machine) late.host();
    try (var load = ServiceLoad.impatient(wallet)) {
      router.isolate(machine);
      load.balancer().remove(late);
      load.sendOnly(Request.Action.DEPOSIT);
      load.offer(500, 30);
      Map<Integer, Long> wanted = new HashMap<>();
      wallet.await(
          "the indexes of the first node",
          () -> {
            wanted.putAll(wallet.appliedIndexes(wallet.nodes().get(0)));
            return !wanted.isEmpty();
          });
      long breaksBefore = breaksInTheLogs();

      machine.narrow();
      router.reconnect();

      assertThat(Service.holdsWithin(90, () -> hasApplied(late, wanted))).as("caught up").isTrue();
      assertThat(breaksInTheLogs()).as("resets in %s", LOGS).isEqualTo(breaksBefore);
    } finally {
      router.repair();
    }
    assertThat(wallet.wrongAccounts()).isEmpty();
  }

  private static boolean hasApplied(Node node, Map<Integer, Long> wanted) throws IOException {
    Map<Integer, Long> applied = wallet.appliedIndexes(node);
    return wanted.entrySet().stream()
        .allMatch(each -> applied.getOrDefault(each.getKey(), 0L) >= each.getValue());
  }

  private static long breaksInTheLogs() throws IOException {
    long count = 0;
    for (Node node : wallet.nodes()) {
      count += BREAK.matcher(node.process().output()).results().count();
    }
    return count;
  }

  private static void assertHealed(JsonNode figures) throws Exception {
    assertThat(wallet.wrongAccounts()).isEmpty();
    assertThat(figures.required(NetworkTrial.OUTAGE).asDouble())
        .as("the outage in %s, with logs in %s", figures, LOGS)
        .isLessThanOrEqualTo(HEALING_SECONDS);
  }
}
