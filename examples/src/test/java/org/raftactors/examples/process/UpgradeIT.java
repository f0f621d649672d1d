package org.raftactors.examples.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ProcessCluster.awaiting;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.admin.cli.AdminTool;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.kv.CountingClient;
import org.raftactors.examples.released.PurseNode;
import org.raftactors.examples.released.Released;
import org.raftactors.testkit.ports.FreePorts;

/**
 * Clusters of 0.1.0, 0.6.0 and 0.7.0 are upgraded under load, as the manual says, and nodes go
 * back. With {@code -Dupgrade.orders=all}, so are clusters of the releases in between, with every
 * kind of state, and each node is upgraded and taken back beside every combination of releases on
 * the other two.
 */
class UpgradeIT {

  private static final Path NEW = Path.of("bin", "kv-node");
  private static final int NEW_LEVEL = 8;
  static final boolean ALL_ORDERS = "all".equals(System.getProperty("upgrade.orders"));

  /** A node goes back before the last upgrade, because the level may rise after that. */
  private static final List<Integer> BACK_BEFORE_THE_LAST = List.of(1, 2, 1, 3, 1);

  /** Between two writes through a node. The test is long, and each write is read back. */
  private static final Duration PAUSE = Duration.ofMillis(150);

  @RegisterExtension final ProcessCluster cluster = new ProcessCluster(ProcessCluster.BALANCED);

  private final Set<NodeProcess> upgraded = new HashSet<>();
  private final Set<String> excusedErrors = new HashSet<>();
  private int adds;
  private boolean forgetsResults;

  @Tag("release")
  @Tag("upgrades")
  @Test
  @DisplayName("L-10: nodes of the first release work beside new ones")
  void cluster_losesNoWrite_whileItsNodesChangeTheirRelease() throws Exception {
    upgradeFrom(EarlierRelease.FIRST);
  }

  @Tag("release")
  @Tag("upgrades")
  @Test
  @EnabledIfSystemProperty(named = "upgrade.orders", matches = "all")
  void clusterOfTheSecondRelease_losesNoWriteAndNoRequestId_whileItIsUpgraded() throws Exception {
    upgradeFrom(EarlierRelease.SECOND);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @MethodSource("kinds")
  @EnabledIfSystemProperty(named = "upgrade.orders", matches = "all")
  void clusterOfTheThirdRelease_losesNoWriteAndNoRequestId_whileItIsUpgraded(String kind)
      throws Exception {
    cluster.nodes().forEach(node -> node.javaOptions("-Draft-actors.node.cluster-kind=" + kind));
    forgetsResults = !kind.isEmpty();
    upgradeFrom(EarlierRelease.THIRD);
  }

  static List<String> kinds() {
    return ALL_ORDERS ? List.of("", "disk") : List.of("disk");
  }

  static Stream<Arguments> recentClusters() {
    return since(EarlierRelease.FOURTH).stream()
        .flatMap(release -> kinds().stream().map(kind -> Arguments.of(release, kind)));
  }

  /** Returns the last two releases, or with all orders each release from the given one on. */
  private static Set<EarlierRelease> since(EarlierRelease first) {
    return EnumSet.range(ALL_ORDERS ? first : EarlierRelease.SIXTH, EarlierRelease.SEVENTH);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @MethodSource("recentClusters")
  void recentCluster_keepsItsClientAndItsArchive_whileItIsUpgraded(
      EarlierRelease release, String kind) throws Exception {
    Path archive = Files.createDirectories(cluster.file("archive")).toAbsolutePath();
    for (NodeProcess node : cluster.nodes()) {
      node.install(release.script());
      node.javaOptions(
          "-Draft-actors.node.cluster-kind=" + kind,
          "-Draft-actors.log-archive.directory=" + archive,
          "-Draft-actors.log-archive.every=2s");
    }
    cluster.startAll();
    NodeProcess client = startClient(release);
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      for (int number : BACK_BEFORE_THE_LAST) {
        awaitProgress(client, archive);
        if (release.level() < NEW_LEVEL) {
          assertThat(ask(client, "/raise/" + NEW_LEVEL)).isEqualTo("false");
        }
        step(number, release, load);
      }
      if (release.level() < NEW_LEVEL) {
        raiseLevel(release);
      }
      awaiting("the new level in the table")
          .untilAsserted(
              () -> assertThat(admin(0, "nodes")).contains("level of the cluster: " + NEW_LEVEL));
      assertAddsApplyOnce();
      awaitProgress(client, archive);
      load.awaitProgress(cluster.nodes(), 10);
      attempts = load.stop();
    }
    assertNoLossAndNoError(attempts, adds + Integer.parseInt(ask(client, "/stop")));
    Programs.Result check =
        Programs.run("bin/kv-admin", "log-archive", "check", "--from", archive.toString());
    assertThat(check.status()).as(check.output()).isZero();
  }

  private void raiseLevel(EarlierRelease release) {
    // From 0.6.0 on, a cluster begins at its release's level. Before, the archive has raised it.
    int level = release.compareTo(EarlierRelease.SIXTH) >= 0 ? release.level() : 5;
    awaiting("the hint at the new level")
        .untilAsserted(
            () ->
                assertThat(cluster.client.get(cluster.node(1), "/cluster/explain").body())
                    .contains("is at format level " + level, "raise-level " + NEW_LEVEL));
    awaiting("the new level").untilAsserted(() -> admin(0, "raise-level", "" + NEW_LEVEL));
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @MethodSource("recentClusters")
  @EnabledIfSystemProperty(named = "upgrade.orders", matches = "all")
  void recentCluster_losesNoWrite_inAnyOrderOfUpgrades(EarlierRelease release, String kind)
      throws Exception {
    cluster.nodes().forEach(node -> node.javaOptions("-Draft-actors.node.cluster-kind=" + kind));
    upgradeFrom(release);
  }

  private NodeProcess startClient(EarlierRelease release) throws Exception {
    int http = FreePorts.one();
    List<String> arguments = new ArrayList<>(List.of("" + http));
    for (int number = 1; number <= 3; number++) {
      arguments.add("n%d@%s:%d".formatted(number, ProcessCluster.HOST, cluster.port(number)));
    }
    NodeProcess client = cluster.process("client", ProcessCluster.HOST, http, arguments, "client");
    String classPath = "target/test-classes:" + release.classPath() + ":" + release.examples();
    client.install(script("client", classPath, CountingClient.class));
    client.start();
    return client;
  }

  private String ask(NodeProcess client, String path) {
    return awaiting("the client's answer to " + path)
        .until(() -> cluster.client.get(client, path), reply -> reply.status() == 200)
        .body();
  }

  /** Waits for further increments of the client, and for a new restore point. */
  private void awaitProgress(NodeProcess client, Path archive) {
    Instant now = Instant.now();
    int before = Integer.parseInt(ask(client, "/count"));
    awaiting("further increments")
        .until(() -> Integer.parseInt(ask(client, "/count")) > before + 1);
    awaiting("a restore point after " + now)
        .untilAsserted(
            () ->
                assertThat(
                        Released.endsOfPeriods(
                            admin(0, "log-archive", "status", "--from", archive.toString())))
                    .anyMatch(now::isBefore));
  }

  static Set<EarlierRelease> journals() {
    return since(EarlierRelease.THIRD);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @MethodSource("journals")
  void journal_losesNoEvent_whileItIsUpgraded(EarlierRelease release) throws Exception {
    Path old = script("old", "target/test-classes:" + release.classPath(), ShopMember.class);
    Path current = script("current", System.getProperty("java.class.path"), ShopMember.class);
    List<NodeProcess> members = Stream.of(1, 2, 3).map(this::member).toList();
    for (NodeProcess member : members) {
      member.install(old);
      member.start();
    }
    members.forEach(cluster::awaitReady);
    try (CartLoad load = new CartLoad(members)) {
      load.awaitProgress(members);
      for (int number : BACK_BEFORE_THE_LAST) {
        NodeProcess member = members.get(number - 1);
        member.terminate();
        load.awaitProgress(members.stream().filter(NodeProcess::isAlive).toList());
        if (!upgraded.add(member)) {
          upgraded.remove(member);
        }
        member.install(upgraded.contains(member) ? current : old);
        member.start();
        members.forEach(cluster::awaitReady);
        load.awaitProgress(members);
      }
      load.stopAndCheck();
    }
    for (NodeProcess member : members) {
      cluster.awaitReady(member);
      assertThat(member.output()).doesNotContain("FAILED");
    }
  }

  @Tag("long")
  @Test
  void recordingService_losesNothing_whileAllItsNodesAreUpgradedAndGoBack() throws Exception {
    upgradeARecordingServiceAndGoBack(EarlierRelease.SEVENTH);
  }

  @Tag("release")
  @Tag("upgrades")
  @ParameterizedTest
  @EnumSource(names = {"FIFTH", "SIXTH"})
  void serviceOfAnOlderRelease_losesNothing_whileAllItsNodesAreUpgradedAndGoBack(
      EarlierRelease release) throws Exception {
    upgradeARecordingServiceAndGoBack(release);
  }

  /** The projection runs on n1, so each release continues from an offset of the other release. */
  private void upgradeARecordingServiceAndGoBack(EarlierRelease release) throws Exception {
    Path old = script("old", "target/test-classes:" + release.coreClassPath(), PurseNode.class);
    Path current = script("current", System.getProperty("java.class.path"), PurseNode.class);
    List<NodeProcess> members = Stream.of(1, 2, 3).map(this::member).toList();
    for (NodeProcess member : members) {
      member.install(old);
      member.start();
    }
    members.forEach(cluster::awaitReady);
    int paid;
    try (PurseLoad load = new PurseLoad(members)) {
      load.awaitProgress();
      for (Path program : List.of(current, old)) {
        for (NodeProcess member : members) {
          member.terminate();
          member.install(program);
          member.start();
          cluster.awaitReady(member);
          load.awaitProgress();
        }
        assertThat(ask(members.get(0), "/level")).isEqualTo("" + release.level());
      }
      paid = load.stop();
    }
    awaiting("all credits, also in the projection")
        .untilAsserted(
            () ->
                assertThat(List.of("/credits", "/changes"))
                    .map(path -> Integer.parseInt(ask(members.get(0), path)))
                    .containsExactly(paid, 3 * paid));
  }

  @Tag("release")
  @Tag("upgrades")
  @Test
  void newStore_isRefusedByTheThirdRelease_untilItsLogIsMovedIntoRocksDb() throws Exception {
    Path old = EarlierRelease.THIRD.script();
    NodeProcess back = cluster.node(1);
    cluster.node(3).install(old);
    cluster.startAll();
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      load.awaitProgress(cluster.nodes(), 10);
      back.kill();
      back.install(old);
      back.start();
      assertThat(back.awaitExit()).isNotZero();
      assertThat(back.output())
          .contains("the store has format version 3, this library reads version 2");

      back.install(NEW);
      back.javaOptions("-Draft-actors.persistence.rocksdb.store.log-form=rocksdb");
      back.start();
      cluster.awaitReady(back);
      assertThat(back.terminate()).isZero();
      back.javaOptions("");
      back.install(old);
      back.start();
      cluster.awaitReady(back);
      load.awaitProgress(cluster.nodes(), 5);
      attempts = load.stop();
    }
    System.err.println("UpgradeIT: " + Verdict.check(cluster, attempts, 0));
  }

  private NodeProcess member(int number) {
    int http = cluster.node(number).httpPort();
    List<String> arguments =
        Stream.<Object>of(
                number,
                cluster.dataDir(number),
                http,
                cluster.port(1),
                cluster.port(2),
                cluster.port(3))
            .map(Object::toString)
            .toList();
    NodeProcess member =
        cluster.process("n" + number, ProcessCluster.HOST, http, arguments, "member-" + number);
    // A slow machine must not get a running member downed.
    member.javaOptions(
        "-Dpekko.cluster.failure-detector.acceptable-heartbeat-pause=10s",
        "-Dpekko.cluster.split-brain-resolver.down-all-when-unstable=off");
    return member;
  }

  private Path script(String name, String classPath, Class<?> main) throws IOException {
    Path script = Files.createDirectories(cluster.file("bin")).resolve(name);
    Files.writeString(
        script,
        """
        #!/bin/sh
        exec "$JAVA_HOME/bin/java" $JAVA_OPTS -Dpekko.logger-startup-timeout=2m \\
          -Dsun.net.httpserver.nodelay=true -cp '%s' %s "$@"
        """
            .formatted(classPath, main.getName()));
    return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  @Tag("release")
  @Tag("upgrades")
  @Test
  void namedApplication_isCreatedOnlyAfterTheLastOlderNodeIsUpgraded() throws Exception {
    NodeProcess old = cluster.node(1);
    old.install(EarlierRelease.SECOND.script());
    old.start();
    awaiting("the start of " + old).until(() -> old.output().contains("listens for clients"));
    try (EmbeddedNode second = new EmbeddedNode(cluster, 2);
        EmbeddedNode third = new EmbeddedNode(cluster, 3)) {
      RaftCluster view = second.node.cluster();
      cluster.awaitReady(old);
      awaiting("the levels of the new nodes in the map")
          .ignoreExceptions()
          .until(
              () ->
                  view.nodes().toCompletableFuture().join().stream()
                          .filter(each -> each.level() == NEW_LEVEL)
                          .count()
                      == 2);
      var client = third.node.client(EmbeddedNode.NAMED);
      var outcome =
          awaiting("an answer after the start of n3")
              .until(
                  () ->
                      client
                          .propose("key", "a", Duration.ofSeconds(5))
                          .toCompletableFuture()
                          .join(),
                  each ->
                      !(each instanceof Rejection no
                          && no.cause().equals(RejectCause.NODE_NOT_STARTED)));
      assertThat(outcome)
          .isInstanceOfSatisfying(
              Rejection.class,
              no -> assertThat(no.cause()).isEqualTo(RejectCause.APPLICATION_MISSING));
      awaiting("the reason in the findings")
          .untilAsserted(
              () ->
                  assertThat(view.explain().toCompletableFuture().join().findings())
                      .anyMatch(
                          each -> each.text().contains("nodes [n1] were started without it")));
      assertThat(view.partitions().list()).hasSize(ProcessCluster.PARTITIONS);
      assertThat(view.level()).isZero();
      assertThat(old.terminate()).isZero();
      assertThat(old.output()).doesNotContain(" ERROR ");

      try (EmbeddedNode first = new EmbeddedNode(cluster, 1)) {
        assertThat(
                first
                    .node
                    .client(EmbeddedNode.NAMED)
                    .proposeOnce("key", "b", RequestId.of("b", ""), ProcessCluster.CEILING)
                    .toCompletableFuture()
                    .join())
            .isInstanceOf(ProposalResult.Committed.class);
        assertThat(first.node.cluster().level()).isEqualTo(5);
      }
    }
  }

  private void upgradeFrom(EarlierRelease release) throws Exception {
    Path old = release.script();
    cluster.nodes().forEach(node -> node.install(old));
    cluster.startAll();
    List<Attempt> attempts;
    try (Workload load = new Workload(cluster.nodes(), 1, PAUSE)) {
      load.awaitProgress(cluster.nodes(), 10);
      for (int number : steps(release)) {
        step(number, release, load);
      }
      if (release != EarlierRelease.FIRST) {
        assertAddsApplyOnce();
        assertAddsApplyOnce();
      } else {
        assertDrain();
      }
      load.awaitProgress(cluster.nodes(), 10);
      attempts = load.stop();
    }
    assertNoLossAndNoError(attempts, adds);
  }

  private void step(int number, EarlierRelease release, Workload load) throws Exception {
    // A request id raises the level once all nodes are upgraded, which ends the way back.
    if (release != EarlierRelease.FIRST && upgraded.size() < 3) {
      assertAddsApplyOnce();
    }
    exchange(number, release, load);
    assertLevels(release);
    // Nodes cannot tell releases of one level apart, so those must read all that they are sent.
    if (!upgraded.contains(cluster.node(number)) && release.level() < NEW_LEVEL) {
      excuseMessagesForTheFormerProcess(cluster.node(number), release, load);
    }
  }

  private void assertNoLossAndNoError(List<Attempt> attempts, int otherWrites) throws IOException {
    System.err.println("UpgradeIT: " + Verdict.check(cluster, attempts, otherWrites));
    for (NodeProcess node : cluster.nodes()) {
      assertThat(node.output().lines().filter(line -> line.contains(" ERROR ")))
          .as("the errors of %s", node)
          .isSubsetOf(excusedErrors);
    }
  }

  /**
   * Until the other nodes have heard a node that has gone back, they take it for its former
   * process, and may send it messages that it cannot read. After that, no such message is excused.
   */
  private void excuseMessagesForTheFormerProcess(
      NodeProcess back, EarlierRelease release, Workload load) throws Exception {
    for (NodeProcess node : upgraded) {
      awaiting(node + " hears the release of " + back)
          .untilAsserted(
              () ->
                  assertThat(adminAt(List.of(node), 0, "nodes"))
                      .containsPattern(rowOf(back, release.level())));
    }
    load.awaitProgress(cluster.nodes(), 5);
    back.output()
        .lines()
        .filter(line -> line.contains("Failed to deserialize message"))
        .forEach(excusedErrors::add);
  }

  private static String rowOf(NodeProcess node, int level) {
    return "%s +\\S+ +up +%d ".formatted(node, level);
  }

  /** The nodes that change to the other release, in order. All are new in the end. */
  private static List<Integer> steps(EarlierRelease release) {
    if (!ALL_ORDERS) {
      return release == EarlierRelease.FIRST ? List.of(1, 2, 3, 1, 1) : List.of(1, 2, 3);
    }
    List<Integer> steps = new ArrayList<>();
    walk(0, new HashSet<>(), steps);
    assertThat(steps).as("the 12 edges of the cube, in both directions").hasSize(24);
    steps.addAll(List.of(1, 2, 3));
    return steps;
  }

  /** Goes along each edge of the cube and back. A corner has a bit for each upgraded node. */
  private static void walk(int corner, Set<Set<Integer>> walked, List<Integer> steps) {
    for (int number = 1; number <= 3; number++) {
      int next = corner ^ (1 << number);
      if (walked.add(Set.of(corner, next))) {
        steps.add(number);
        walk(next, walked, steps);
        steps.add(number);
      }
    }
  }

  private void exchange(int number, EarlierRelease release, Workload load) throws Exception {
    NodeProcess node = cluster.node(number);
    List<NodeProcess> others = cluster.others(node);
    awaiting(node + " takes a snapshot for the other release to read")
        .until(() -> cluster.client.post(node, "/raft/snapshot?partition=1").status() == 200);
    if (!upgraded.isEmpty()) {
      admin(0, "ready", "--without", node.id(), "--wait", "60");
    }
    assertThat(node.terminate()).isZero();
    load.awaitProgress(others, 5);
    if (upgraded.add(node)) {
      node.install(NEW);
    } else {
      assertThat(admin(1, "ready", "--without", others.get(0).id())).isNotEmpty();
      upgraded.remove(node);
      if (release == EarlierRelease.FIRST) {
        Path data = cluster.dataDir(number);
        Files.move(data.resolve("snapshots"), Path.of(data + "-snapshots"));
      }
      node.install(release.script());
    }
    node.start();
    cluster.awaitReady(node);
    load.awaitProgress(cluster.nodes(), 5);
  }

  /** Sends one new addition, and retries all additions so far through each node. */
  private void assertAddsApplyOnce() {
    adds++;
    for (NodeProcess node : cluster.nodes()) {
      for (int i = 1; i <= adds; i++) {
        Map<String, String> id = Map.of("Idempotency-Key", "add-" + i);
        Reply reply =
            awaiting("an answer to " + id)
                .until(
                    () -> cluster.client.post(node, "/kv/total/add", "{\"by\":1}", id),
                    each -> each.status() == 200 || each.status() == 410);
        // On disk, release 0.3.0 forgets results at a restart. The next sum still shows a doubled
        // add.
        if (!forgetsResults || reply.status() == 200) {
          assertThat(reply.body()).as("%s through %s", id, node).contains("\"value\":" + i + ",");
        }
      }
    }
  }

  /** The table names each node's release, and a drain is refused as long as a node runs 0.1.0. */
  private void assertLevels(EarlierRelease release) throws InterruptedException {
    if (upgraded.isEmpty()) {
      return;
    }
    for (NodeProcess node : cluster.nodes()) {
      String row = rowOf(node, upgraded.contains(node) ? NEW_LEVEL : release.level());
      awaiting("the level of " + node)
          .untilAsserted(() -> assertThat(admin(0, "nodes")).containsPattern(row));
    }
    List<NodeProcess> old =
        cluster.nodes().stream().filter(node -> !upgraded.contains(node)).toList();
    if (!old.isEmpty() && release != EarlierRelease.FIRST && release.level() < NEW_LEVEL) {
      for (NodeProcess node : upgraded) {
        awaiting("a refusal of the new level")
            .untilAsserted(
                () -> {
                  assertThat(adminAt(List.of(node), 0, "nodes"))
                      .containsPattern(rowOf(old.get(0), release.level()));
                  assertThat(adminAt(List.of(node), 1, "raise-level", "" + NEW_LEVEL))
                      .contains("node " + old.get(0) + " reads up to " + release.level());
                });
      }
    }
    if (!old.isEmpty() && release == EarlierRelease.FIRST) {
      awaiting("a refusal that names " + old)
          .untilAsserted(
              () -> assertThat(admin(1, "drain", "n2")).contains("Nodes to upgrade: " + old));
      awaiting("an addition is refused")
          .untilAsserted(
              () ->
                  assertThat(
                          cluster
                              .client
                              .post(upgraded.iterator().next(), "/kv/n/add", "{\"by\":1}", Map.of())
                              .body())
                      .contains("upgrade-required"));
    }
  }

  private void assertDrain() throws InterruptedException {
    NodeProcess drained = cluster.awaitLeader(cluster.nodes(), 1);
    assertThat(admin(0, "drain", drained.id(), "--wait", "60"))
        .contains(drained + " leads no partition");
    awaiting("one other node answers as the leader")
        .untilAsserted(
            () ->
                assertThat(cluster.nodes())
                    .filteredOn(
                        node ->
                            cluster.client.get(node, "/health/leader?partition=1").status() == 200)
                    .hasSize(1)
                    .doesNotContain(drained));
    assertThat(admin(0, "nodes")).contains("drained", "level of the cluster: 0");
    assertThat(admin(1, "ready", "--without", "n9", "--wait", "600"))
        .contains("there is no node n9");
    assertThat(cluster.client.get(drained, "/cluster/ready?without=n1&without=n2").status())
        .isEqualTo(503);
    assertThat(cluster.client.get(drained, "/cluster/ready?witout=n1").status()).isEqualTo(400);
  }

  /** Runs {@code kv-admin}, checks its exit status, and returns all that it has printed. */
  private String admin(int status, String... arguments) throws InterruptedException {
    return adminAt(cluster.nodes(), status, arguments);
  }

  private static String adminAt(List<NodeProcess> asked, int status, String... arguments)
      throws InterruptedException {
    String nodes =
        asked.stream()
            .map(node -> "http://" + node.host() + ":" + node.httpPort())
            .collect(Collectors.joining(","));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
    int actual = new AdminTool("kv-admin", "KV_NODES", nodes).run(List.of(arguments), out, out);
    String output = bytes.toString(StandardCharsets.UTF_8);
    assertThat(actual).as("%s: %s", List.of(arguments), output).isEqualTo(status);
    return output;
  }
}
