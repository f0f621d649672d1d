package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.shop.Namespace.VOLUME;
import static org.raftactors.examples.shop.Shell.PATIENCE;
import static org.raftactors.examples.shop.Shell.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Follows the manual's steps for Kubernetes, with local processes in place of the containers,
 * through a recovery and a restore. It runs the starter project, and the shop as an application
 * with the journal. It needs Linux, {@code curl}, OpenSSL 3 and {@code kubectl}, but no cluster.
 */
@Tag("release")
@Tag("processes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "each pod needs a loopback address of its own")
class KubernetesIT {

  private static final String OFTEN = "raft-actors.periodic-backups { every = 2s, keep = 1000 }";

  private final Shell shell;
  private final List<Namespace> created = new ArrayList<>();
  private final int shopPort = FreePorts.findBlock(3);

  @RegisterExtension
  final TestExecutionExceptionHandler report =
      (context, failure) -> {
        throw LastWarnings.addedTo(
            failure, created.stream().flatMap(each -> each.pods().stream()).map(Namespace::logOf));
      };

  KubernetesIT(@TempDir Path directory) {
    shell = new Shell(directory);
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (Namespace namespace : created) {
      namespace.killAll();
    }
  }

  @Test
  void starter_isOperatedRestoredAndRecovered_fromItsOwnImage() throws Exception {
    Namespace wallet =
        namespace(Manifests.ofTheStarter(shell), Image.ofTheStarter(shell), pod -> Map.of());
    wallet.nameDirectory("log-archive", "log");
    wallet.nameDirectory("periodic-backups", "backups");
    wallet.startFirst();
    Pod first = wallet.pod(0);
    assertThat(
            shell.succeed(
                wallet.entryPoint(
                    first, "-XX:+PrintCommandLineFlags", "-Xlog:class+load", "--dry-run")))
        .contains("-XX:MaxHeapSize=" + (512 << 20))
        .contains("WalletService source: shared objects file (top)");
    shell.deposit(wallet.server("http", first, "http"), 100, 100);
    assertThat(wallet.ask(first, "/metrics")).contains("raft_");
    await(() -> assertThat(shell.backupsIn("backups")).isNotEmpty());

    assertThat(wallet.stop(wallet.pod(1))).isIn(0, 143);
    wallet.start(wallet.replace(1));
    wallet.publishNames();
    shell.deposit(wallet.server("http", wallet.pod(1), "http"), 20, 120);
    wallet.admin(first, "log-archive", "point");

    loseAllVolumes(wallet);
    wallet.nameDirectory("log-archive", "log");
    wallet.nameDirectory("periodic-backups", "backups-2");
    Files.createDirectory(shell.directory().resolve("restore"));
    String point = "CLUSTER/restore/point.backup";
    wallet.offline(
        first, "log-archive", "restore", "--from", "CLUSTER/log", "--at", "latest", "--out", point);
    restore(wallet, point);
    shell.deposit(wallet.server("http", first, "http"), 3, 123);
    // This also waits until the first pod has caught up, which is the one that survives below.
    assertThat(wallet.script("rolling-restart", 10 * PATIENCE.toSeconds()).output())
        .containsSubsequence("deleted pod/app-2", "deleted pod/app-1", "deleted pod/app-0");

    wallet.nameDirectory("periodic-backups", "backups-3");
    recoverFromTheFirstPod(wallet);
    shell.deposit(wallet.server("http", wallet.pod(2), "http"), 4, 127);
    assertThat(shell.directory().resolve("image/app/data")).doesNotExist();
  }

  @Test
  void shop_isOperatedRecoveredAndRestored_withOnlyItsOwnJars() throws Exception {
    Namespace shop = shop();
    shop.nameDirectory("periodic-backups", "backups");
    shop.addSetting(OFTEN);
    shop.startFirst();
    addToCart("fig", "{\"fig\": 1}");
    int before = shell.backupsIn("backups").size();
    assertThat(shop.admin(shop.pod(1), "events", "Cart|alice")).contains("\"fig\"");
    assertThat(shell.curl(shop.server("https", shop.pod(0), "admin") + "/metrics"))
        .contains("unauthorized");
    assertThat(shop.ask(shop.pod(0), "/metrics")).contains("raft_journal_");
    // Each node may have begun a backup before the write.
    await(() -> assertThat(shell.backupsIn("backups")).hasSizeGreaterThan(before + 3));

    restartTheFirstPodBeforeItsNameMoves(shop);

    shop.kill(shop.pod(1));
    assertThat(shop.script("rolling-restart", 1))
        .matches(ended -> ended.status() == 1 && !ended.output().contains("deleted"))
        .matches(ended -> ended.output().contains("app-2 is to stop"));

    shop.resetSettings();
    recoverFromTheFirstPod(shop);
    addToCart("pear", "{\"fig\": 1, \"pear\": 1}");
    assertThat(shop.script("rolling-restart", 10 * PATIENCE.toSeconds()).output())
        .containsSubsequence(
            "without app-2-g2",
            "deleted pod/app-2",
            "without app-1-g2",
            "deleted pod/app-1",
            "without app-0",
            "deleted pod/app-0");

    loseAllVolumes(shop);
    List<String> backups = shell.backupsIn("backups");
    restore(shop, "CLUSTER/backups/" + Path.of(backups.get(backups.size() - 1)).getFileName());
    addToCart("plum", "{\"fig\": 1, \"plum\": 1}");

    // A cold start needs only a majority, whichever pod is missing.
    shop.replaceAll();
    shop.start(shop.pod(1));
    shop.start(shop.pod(2));
    await(() -> assertThat(shell.curl(cart(1))).contains("plum"));
  }

  @Test
  void memberWithoutADisk_servesAndThenEndsWith75_whenTheNodesRestartWithoutIt() throws Exception {
    Namespace shop = shop();
    shop.editSettings(text -> text.replaceAll(".*@app-[12].*", ""));
    shop.allowFirstStart();
    // Without a resolver, only the journal can end the member.
    shop.addSetting("pekko.cluster.downing-provider-class = \"\"");
    Pod member = shop.addMember(4); // It gets the shop's port of the absent second pod.
    shop.start(shop.pod(0));
    Process client = shop.start(member);
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      shop.awaitProbe(probe, List.of(member));
    }
    addToCart("fig", "{\"fig\": 1}");
    await(() -> assertThat(shell.curl(cart(1))).contains("fig"));
    assertThat(shop.ask(member, "/metrics")).contains("raft_journal_");

    shop.stop(shop.pod(0));
    shop.start(shop.pod(0));

    assertThat(client.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(client.exitValue()).isEqualTo(75);
    assertThat(Namespace.logOf(member))
        .content()
        .contains("left this client behind")
        .doesNotContain("has the role raft-node");
  }

  private Namespace shop() throws Exception {
    return namespace(
        Manifests.ofTheJournal(shell),
        Image.ofTheShop(shell),
        pod ->
            Map.of(
                "SHOP_DATA",
                pod.mounted("/tmp"),
                "SHOP_HTTP_PORT",
                String.valueOf(shopPort + pod.ordinal() % 3)));
  }

  private Namespace namespace(
      Manifests manifests, Image image, Function<Pod, Map<String, String>> variables)
      throws Exception {
    Namespace namespace = new Namespace(shell, manifests, image, variables);
    created.add(namespace);
    return namespace;
  }

  /** The others answer to the old address for longer than Pekko's first seed node would wait. */
  private static void restartTheFirstPodBeforeItsNameMoves(Namespace namespace) throws Exception {
    namespace.stop(namespace.pod(0));
    Pod first = namespace.replace(0);
    namespace.start(first);
    namespace.awaitProbe("startupProbe", List.of(first));
    Awaitility.await()
        .during(Duration.ofSeconds(8))
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> namespace.probe("livenessProbe", first).endsWith("200"));
    namespace.publishNames();
    namespace.awaitProbe("readinessProbe", namespace.pods());
    for (Pod pod : namespace.pods()) {
      await(
          () ->
              assertThat(namespace.ask(pod, "/cluster/members"))
                  .containsPattern("(?i)(\"up\".*){3}"));
    }
  }

  private static void recoverFromTheFirstPod(Namespace namespace) throws Exception {
    namespace.replaceAll();
    namespace.offline(namespace.pod(0), "recover", "--data-dir", VOLUME, "--lost", "app-1,app-2");
    for (Pod lost : namespace.pods().subList(1, 3)) {
      namespace.deleteVolume(lost);
      namespace.giveNewNodeId(lost);
    }
    for (Pod pod : namespace.pods()) {
      namespace.start(pod);
    }
    namespace.awaitProbe("readinessProbe", namespace.pods());
  }

  private static void loseAllVolumes(Namespace namespace) throws Exception {
    namespace.killAll();
    for (Pod pod : namespace.pods()) {
      namespace.deleteVolume(pod);
    }
    namespace.resetSettings();
    Process refused = namespace.start(namespace.pod(0));
    assertThat(refused.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(refused.exitValue()).as("on an empty volume").isEqualTo(78);
  }

  private static void restore(Namespace namespace, String backup) throws Exception {
    for (Pod pod : namespace.pods()) {
      namespace.offline(pod, "restore", "--from", backup, "--data-dir", VOLUME);
    }
    namespace.startFirst();
  }

  private String cart(int ordinal) {
    return "http://127.0.0.1:" + (shopPort + ordinal) + "/carts/alice";
  }

  private void addToCart(String item, String expected) throws Exception {
    await(() -> assertThat(shell.curl(cart(0))).startsWith("{"));
    shell.curl("-X", "POST", cart(0) + "/items/" + item);
    await(() -> assertThat(shell.curl(cart(0)).strip()).isEqualTo(expected));
  }
}
