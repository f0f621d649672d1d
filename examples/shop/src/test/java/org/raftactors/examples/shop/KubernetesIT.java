package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.testkit.ports.FreePorts;

/**
 * Follows the manual's steps for Kubernetes, with local processes in place of the containers,
 * through a recovery and a restore. It needs Linux, {@code curl} and OpenSSL 3.
 */
@Tag("release")
@Tag("processes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "each pod needs a loopback address of its own")
class KubernetesIT {

  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final String VOLUME = "/var/lib/raft";
  private static final String BACKUPS =
      "raft-actors.periodic-backups { directory = \"CLUSTER/backups\", every = 2s, keep = 1000 }";
  private static final String SECRETS =
      """
      set -e
      key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2' id=URI:urn:raft-actors:node
      openssl req -x509 $key -subj /CN=CA -addext keyUsage=critical,keyCertSign,cRLSign -keyout ca.key -out ca.crt
      printf '[ca]\\ndefault_ca=raft\\n[raft]\\ndatabase=index.txt\\ndefault_md=sha256\\ncertificate=ca.crt\\nprivate_key=ca.key\\n' >ca.cnf
      touch index.txt
      openssl ca -config ca.cnf -gencrl -crldays 2 -out ca.crl
      openssl req -x509 -CA ca.crt -CAkey ca.key $key -subj /CN=app -keyout tls.key -out tls.crt \\
        -addext basicConstraints=critical,CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \\
        -addext "subjectAltName=DNS:*.DOMAIN,$id:app-0,$id:app-1,$id:app-2,$id:app-1-g2,$id:app-2-g2"
      mkdir member
      openssl req -x509 -CA ca.crt -CAkey ca.key $key -subj /CN=member -keyout member/tls.key -out member/tls.crt \\
        -addext basicConstraints=critical,CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth \\
        -addext "subjectAltName=DNS:app.shop.svc,$id:member"
      openssl rand -hex 32 >admin-token
      echo "admin $(cat admin-token)" >tokens
      """
          .replace("DOMAIN", Pod.DOMAIN);

  /** Runs the commands of a pod for real, and only reports a deletion. */
  private static final String KUBECTL =
      """
      #!/bin/sh
      case "$1" in
        get) echo 3 ;;
        exec) pod="${2#pod/}"; shift 3; exec "./$pod/exec" "$@" ;;
        delete) echo "deleted $2" ;;
      esac
      """;

  private record Ended(int status, String output) {}

  @TempDir private Path directory = Path.of("");
  private final List<Pod> pods = new ArrayList<>();
  private final Map<String, Map<String, String>> objects = new HashMap<>();
  private final Map<String, String> settings = new HashMap<>();
  private final List<Process> running = new ArrayList<>();
  private int shopPort;

  @RegisterExtension
  final TestExecutionExceptionHandler report =
      (context, failure) -> {
        throw LastWarnings.addedTo(failure, pods.stream().map(KubernetesIT::logOf));
      };

  @BeforeEach
  void createObjects() throws Exception {
    int replicas = Pod.manifest("statefulset").at("/spec/replicas").asInt();
    IntStream.range(0, replicas).forEach(i -> pods.add(new Pod(directory, i, 0)));
    publishNames();
    assertThat(
            Files.writeString(directory.resolve("kubectl"), KUBECTL).toFile().setExecutable(true))
        .isTrue();
    succeed("sh", "-c", SECRETS);
    objects.put("app-tls", files("tls.crt", "tls.key", "ca.crt", "ca.crl"));
    objects.put("app-member-tls", files("member/tls.crt", "member/tls.key", "ca.crt", "ca.crl"));
    objects.put("app-tokens", files("tokens", "admin-token"));
    objects.put(Pod.manifest("settings").at("/metadata/name").asText(), settings);
    Files.createDirectory(directory.resolve("backups"));
    resetSettings();
    shopPort = FreePorts.findBlock(3);
  }

  @AfterEach
  void killAll() throws InterruptedException {
    for (Process process : running) {
      process.destroyForcibly().waitFor();
    }
    running.clear();
  }

  @Test
  void manifests_agreeOnPortsAndLabels() throws IOException {
    JsonNode ports = Pod.container().get("ports");
    assertThat(ports.findValuesAsText("name"))
        .containsAll(Pod.manifest("services").findValuesAsText("targetPort"))
        .containsAll(Pod.manifest("network-policy").findValuesAsText("port"));
    assertThat(settings.get("node.conf"))
        .contains("replication-link.port = " + portOf("links"), ":" + portOf("remoting"));
    JsonNode labels = Pod.manifest("statefulset").at("/spec/template/metadata/labels");
    assertThat(Pod.manifest("services").at("/spec/selector")).isEqualTo(labels);
    assertThat(Pod.manifest("disruption-budget").at("/spec/selector/matchLabels"))
        .isEqualTo(labels);
    JsonNode ofMembers = Pod.manifest("members").at("/spec/template/metadata/labels");
    JsonNode guarded = Pod.manifest("network-policy").at("/spec/podSelector/matchExpressions/0");
    String key = guarded.get("key").asText();
    assertThat(guarded.get("values")).containsExactly(labels.get(key), ofMembers.get(key));
    assertThat(Pod.manifest("network-policy").findValue("app-member"))
        .isEqualTo(ofMembers.get("app-member"));
  }

  @Test
  void shop_isOperatedRecoveredAndRestored_withOnlyItsOwnJars() throws Exception {
    settings.merge("node.conf", BACKUPS, String::concat);
    startFirst();
    addToCart("fig", "{\"fig\": 1}");
    List<String> before = backups();
    assertThat(admin(pods.get(1), "events", "Cart|alice")).contains("\"fig\"");
    assertThat(curl(adminUrl(pods.get(0), "/metrics"))).contains("unauthorized");
    assertThat(curl("-H", token(), adminUrl(pods.get(0), "/metrics"))).contains("raft_journal_");
    // Each node may have begun a backup before the write.
    await(() -> assertThat(backups()).hasSizeGreaterThan(before.size() + pods.size()));

    Process second = running.get(1);
    restartTheFirstPodBeforeItsNameMoves();

    second.destroyForcibly().waitFor();
    assertThat(rollingRestart(1))
        .matches(ended -> ended.status() == 1 && !ended.output().contains("deleted"))
        .matches(ended -> ended.output().contains("app-2 is to stop"));

    recoverFromTheFirstPod();
    addToCart("pear", "{\"fig\": 1, \"pear\": 1}");
    assertThat(rollingRestart(10 * PATIENCE.toSeconds()).output())
        .containsSubsequence(
            "without app-2-g2",
            "deleted pod/app-2",
            "without app-1-g2",
            "deleted pod/app-1",
            "without app-0",
            "deleted pod/app-0");

    killAll();
    for (Pod pod : pods) {
      succeed("rm", "-r", pod.mounted(VOLUME));
    }
    resetSettings();
    assertThat(start(pods.get(0)).waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(running.remove(0).exitValue()).as("on an empty volume").isEqualTo(78);
    String newest = Collections.max(backups()).replaceFirst("\\.ok$", "");
    for (Pod pod : pods) {
      admin(pod, "restore", "--from", newest, "--data-dir", pod.mounted(VOLUME));
    }
    startFirst();
    addToCart("plum", "{\"fig\": 1, \"plum\": 1}");

    // A cold start needs only a majority, whichever pod is missing.
    killAll();
    pods.replaceAll(Pod::successor);
    publishNames();
    start(pods.get(1));
    start(pods.get(2));
    String cart = "http://127.0.0.1:" + (shopPort + 1) + "/carts/alice";
    await(() -> assertThat(curl(cart)).contains("plum"));
  }

  @Test
  void memberWithoutADisk_servesAndThenEndsWith75_whenTheNodesRestartWithoutIt() throws Exception {
    settings.replaceAll((name, text) -> text.replaceAll(".*@app-[12].*", ""));
    objects.put("app-first-start", Map.of("RAFT_BOOTSTRAP", "on"));
    // Without a resolver, only the journal can end the member.
    settings.merge("node.conf", "pekko.cluster.downing-provider-class = \"\"", String::concat);
    Pod member = new Pod(directory, 4, 0); // It gets the shop's port of the absent second pod.
    pods.add(member);
    Process node = start(pods.get(0));
    Process client = start(member);
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      awaitProbe(probe, List.of(member));
    }
    addToCart("fig", "{\"fig\": 1}");
    String cart = "http://127.0.0.1:" + (shopPort + 1) + "/carts/alice";
    await(() -> assertThat(curl(cart)).contains("fig"));
    assertThat(curl("-H", token(), adminUrl(member, "/metrics"))).contains("raft_journal_");

    node.destroy();
    node.waitFor();
    start(pods.get(0));

    assertThat(client.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
    assertThat(client.exitValue()).isEqualTo(75);
    assertThat(logOf(member))
        .content()
        .contains("left this client behind")
        .doesNotContain("has the role raft-node");
  }

  /** The others answer to the old address for longer than Pekko's first seed node would wait. */
  private void restartTheFirstPodBeforeItsNameMoves() throws Exception {
    running.get(0).destroy();
    running.get(0).waitFor();
    Pod first = pods.get(0).successor();
    pods.set(0, first);
    start(first);
    awaitProbe("startupProbe", List.of(first));
    Awaitility.await()
        .during(Duration.ofSeconds(8))
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> probe("livenessProbe", first).endsWith("200"));
    publishNames();
    awaitProbe("readinessProbe", pods);
    for (Pod pod : pods) {
      await(
          () ->
              assertThat(curl("-H", token(), adminUrl(pod, "/cluster/members")))
                  .containsPattern("(?i)(\"up\".*){3}"));
    }
  }

  private String token() throws IOException {
    return "Authorization: Bearer " + Files.readString(directory.resolve("admin-token")).strip();
  }

  private void publishNames() throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    pods.forEach(
        pod -> hosts.append("%s %s.%s\n".formatted(pod.address(), pod.name(), Pod.DOMAIN)));
    Path next = Files.writeString(directory.resolve("hosts.new"), hosts);
    Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  private void recoverFromTheFirstPod() throws Exception {
    killAll();
    pods.replaceAll(Pod::successor);
    publishNames();
    resetSettings();
    Pod first = pods.get(0);
    admin(first, "recover", "--data-dir", first.mounted(VOLUME), "--lost", "app-1,app-2");
    for (Pod lost : pods.subList(1, 3)) {
      succeed("rm", "-r", lost.mounted(VOLUME));
      settings.put(
          lost.name() + ".conf",
          """
          include required("join.conf")
          raft-actors.node { node-id = POD-g2, replaces = POD }
          """
              .replace("POD", lost.name()));
      settings.compute(
          "join.conf",
          (name, text) ->
              Objects.requireNonNull(text).replace(lost.name() + "@", lost.name() + "-g2@"));
    }
    for (Pod pod : pods) {
      start(pod);
    }
    awaitProbe("readinessProbe", pods);
  }

  private void resetSettings() throws IOException {
    for (Map.Entry<String, JsonNode> file : Pod.manifest("settings").get("data").properties()) {
      settings.put(file.getKey(), file.getValue().asText());
    }
  }

  private void startFirst() throws Exception {
    objects.put("app-first-start", Map.of("RAFT_BOOTSTRAP", "on"));
    start(pods.get(0));
    awaitProbe("startupProbe", pods.subList(0, 1));
    awaitProbe("livenessProbe", pods.subList(0, 1));
    assertThat(probe("readinessProbe", pods.get(0))).as("while it waits").endsWith("503");
    start(pods.get(1));
    start(pods.get(2));
    awaitProbe("readinessProbe", pods);
    objects.remove("app-first-start");
  }

  private Process start(Pod pod) throws IOException {
    String port = String.valueOf(shopPort + pod.ordinal() % 3);
    pod.create(objects, Map.of("SHOP_DATA", pod.mounted("/tmp"), "SHOP_HTTP_PORT", port));
    File log = logOf(pod).toFile();
    Process process =
        new ProcessBuilder(pod.launcher().toString(), "java", Shop.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
            .start();
    running.add(process);
    return process;
  }

  private static Path logOf(Pod pod) {
    return Path.of("target", "kubernetes-" + pod.name() + ".log");
  }

  private void awaitProbe(String kind, List<Pod> probed) {
    for (Pod pod : probed) {
      await(() -> assertThat(probe(kind, pod)).endsWith("200"));
    }
  }

  /** Like the kubelet, it asks the pod's address, and does not check the certificate. */
  private String probe(String kind, Pod pod) throws Exception {
    JsonNode get = pod.ownContainer().get(kind).get("httpGet");
    String url =
        "%s://%s:%s%s"
            .formatted(
                get.get("scheme").asText(),
                pod.address(),
                portOf(get.get("port").asText()),
                get.get("path").asText());
    return curl("--write-out", "%{http_code}", url);
  }

  private static String adminUrl(Pod pod, String path) throws IOException {
    return "https://" + pod.address() + ":" + portOf("admin") + path;
  }

  private static int portOf(String name) throws IOException {
    for (JsonNode port : Pod.container().get("ports")) {
      if (port.get("name").asText().equals(name)) {
        return port.get("containerPort").asInt();
      }
    }
    throw new AssertionError("the container has no port " + name);
  }

  private void addToCart(String item, String expected) throws Exception {
    String cart = "http://127.0.0.1:" + shopPort + "/carts/alice";
    await(() -> assertThat(curl(cart)).startsWith("{"));
    curl("-X", "POST", cart + "/items/" + item);
    await(() -> assertThat(curl(cart).strip()).isEqualTo(expected));
  }

  private String admin(Pod pod, String... arguments) throws Exception {
    Stream<String> program =
        Stream.of(pod.launcher().toString(), "java", "org.raftactors.journal.JournalAdmin");
    return succeed(Stream.concat(program, Stream.of(arguments)).toArray(String[]::new));
  }

  private Ended rollingRestart(long seconds) throws Exception {
    String script = Pod.MANIFESTS.resolve("rolling-restart").toString();
    return run(
        "env",
        "PATH=" + directory + ":" + System.getenv("PATH"),
        "WAIT_SECONDS=" + seconds,
        script);
  }

  private String curl(String... arguments) throws Exception {
    Stream<String> program =
        Stream.of("curl", "--silent", "--insecure", "--noproxy", "*", "--max-time", "60");
    return run(Stream.concat(program, Stream.of(arguments)).toArray(String[]::new)).output();
  }

  private String succeed(String... command) throws Exception {
    Ended ended = run(command);
    assertThat(ended.status()).as(ended.output()).isZero();
    return ended.output();
  }

  private Ended run(String... command) throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    int status = process.waitFor();
    return new Ended(status, Files.readString(output));
  }

  private List<String> backups() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("backups"))) {
      return files.map(Path::toString).filter(name -> name.endsWith(".ok")).toList();
    }
  }

  private Map<String, String> files(String... names) throws IOException {
    Map<String, String> contents = new HashMap<>();
    for (String name : names) {
      contents.put(
          Path.of(name).getFileName().toString(), Files.readString(directory.resolve(name)));
    }
    return contents;
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .untilAsserted(assertion);
  }
}
