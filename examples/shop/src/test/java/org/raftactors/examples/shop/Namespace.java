package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.shop.Shell.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Stands in for Kubernetes. It has the secrets, config maps and pods of one namespace, runs the
 * pods as local processes, and gives the scripts of the manifests a {@code kubectl}.
 */
final class Namespace {

  static final String VOLUME = "/var/lib/raft";

  /**
   * Runs the commands of a pod for real, only reports a deletion, and writes down the pod that it
   * is to run. The real program only evaluates the queries of the StatefulSet, on a file.
   */
  private static final String KUBECTL =
      """
      #!/bin/sh
      case "$1 $2" in
        'get statefulset') PATH="${PATH#*:}" exec kubectl patch --local --filename statefulset.json --type merge --patch '{}' "$4" "$5" ;;
        'get pod/'*) echo 0 ;;
        exec*) pod="${2#pod/}"; shift 3; exec "./$pod/exec" "$@" ;;
        run*) printf '%s' "$8" >overrides.json ;;
        delete*) echo "deleted $2" ;;
      esac
      """;

  private final Shell shell;
  private final Path directory;
  private final Manifests manifests;
  private final Image image;
  private final Function<Pod, Map<String, String>> variables;
  private final List<Pod> pods = new ArrayList<>();
  private final Map<String, Map<String, String>> objects = new HashMap<>();
  private final Map<String, String> settings = new HashMap<>();
  private final Map<String, Process> running = new HashMap<>();

  /** Creates the secrets and applies the manifests, but starts no pod. */
  Namespace(
      Shell shell, Manifests manifests, Image image, Function<Pod, Map<String, String>> variables)
      throws Exception {
    this.shell = shell;
    this.directory = shell.directory();
    this.manifests = manifests;
    this.image = image;
    this.variables = variables;
    for (int i = 0; i < manifests.statefulSet().at("/spec/replicas").asInt(); i++) {
      pods.add(new Pod(directory, manifests, i, 0));
    }
    publishNames();
    Shell.writeScript(directory.resolve("kubectl"), KUBECTL);
    Files.writeString(directory.resolve("statefulset.json"), manifests.statefulSet().toString());
    shell.createAuthorityAndTokens();
    shell.issueCertificate(
        ".", "DNS:*." + Pod.DOMAIN, "app-0", "app-1", "app-2", "app-1-g2", "app-2-g2");
    shell.issueCertificate("member", "DNS:app.shop.svc", "member");
    objects.put("app-tls", files("tls.crt", "tls.key", "ca.crt", "ca.crl"));
    objects.put("app-member-tls", files("member/tls.crt", "member/tls.key", "ca.crt", "ca.crl"));
    objects.put("app-tokens", files("tokens", "admin-token"));
    objects.put("app", settings);
    resetSettings();
  }

  List<Pod> pods() {
    return List.copyOf(pods);
  }

  Pod pod(int index) {
    return pods.get(index);
  }

  Pod addMember(int ordinal) {
    pods.add(new Pod(directory, manifests, ordinal, 0));
    return pods.get(pods.size() - 1);
  }

  void resetSettings() {
    settings.putAll(manifests.settings());
    editSettings(
        text ->
            text.replace(Manifests.NO_PLACE, "none")
                .replace("cluster-id = \"\"", "cluster-id = any"));
  }

  void editSettings(UnaryOperator<String> edit) {
    settings.replaceAll((name, text) -> edit.apply(text));
  }

  void addSetting(String line) {
    settings.merge("node.conf", line + "\n", String::concat);
  }

  /** Names a new directory in the place that the settings have for it. */
  void nameDirectory(String section, String folder) throws IOException {
    Files.createDirectories(directory.resolve(folder));
    String setting = section + ".directory = ";
    assertThat(settings.get("node.conf")).contains(setting);
    editSettings(text -> text.replaceAll(setting + ".*", setting + "\"CLUSTER/" + folder + "\""));
  }

  void allowFirstStart() {
    objects.put("app-first-start", Map.of("RAFT_BOOTSTRAP", "on"));
  }

  void startFirst() throws Exception {
    allowFirstStart();
    start(pod(0));
    awaitProbe("startupProbe", List.of(pod(0)));
    awaitProbe("livenessProbe", List.of(pod(0)));
    assertThat(probe("readinessProbe", pod(0))).as("while it waits").endsWith("503");
    start(pod(1));
    start(pod(2));
    awaitProbe("readinessProbe", pods);
    objects.remove("app-first-start");
  }

  Process start(Pod pod) throws Exception {
    create(pod);
    Process process =
        new ProcessBuilder(entryPoint(pod))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(logOf(pod).toFile()))
            .start();
    running.put(pod.name(), process);
    return process;
  }

  private void create(Pod pod) throws Exception {
    pod.initialize(objects, pod.address());
    pod.createContainer(objects, image, variables.apply(pod));
  }

  /** Returns the command that starts a pod's container, with further options for the JVM. */
  String[] entryPoint(Pod pod, String... options) {
    List<String> command = new ArrayList<>(image.entryPoint());
    command.replaceAll(image::placed);
    command.addAll(1, List.of(options));
    command.add(0, pod.launcher().toString());
    return command.toArray(String[]::new);
  }

  /** Sends SIGTERM, and returns the exit code. */
  int stop(Pod pod) throws InterruptedException {
    Process process = processOf(pod);
    process.destroy();
    return process.waitFor();
  }

  void kill(Pod pod) throws InterruptedException {
    processOf(pod).destroyForcibly().waitFor();
  }

  private Process processOf(Pod pod) {
    return Objects.requireNonNull(running.remove(pod.name()));
  }

  void killAll() throws InterruptedException {
    for (Process process : running.values()) {
      process.destroyForcibly().waitFor();
    }
    running.clear();
  }

  /** Gives a pod a new address, which the name server does not know yet. */
  Pod replace(int index) {
    pods.set(index, pod(index).successor());
    return pod(index);
  }

  void replaceAll() throws Exception {
    killAll();
    pods.replaceAll(Pod::successor);
    publishNames();
  }

  void publishNames() throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    pods.forEach(
        pod -> hosts.append("%s %s.%s\n".formatted(pod.address(), pod.name(), Pod.DOMAIN)));
    Path next = Files.writeString(directory.resolve("hosts.new"), hosts);
    Files.move(next, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
  }

  void deleteVolume(Pod pod) throws Exception {
    shell.succeed("rm", "-r", pod.mounted(VOLUME));
  }

  /** Edits the settings as their comment says for a pod on a new volume. */
  void giveNewNodeId(Pod pod) {
    settings.put(
        pod.name() + ".conf",
        """
        include required("join.conf")
        raft-actors.node { node-id = POD-g2, replaces = POD }
        """
            .replace("POD", pod.name()));
    settings.computeIfPresent(
        "join.conf", (name, text) -> text.replace(pod.name() + "@", pod.name() + "-g2@"));
  }

  void awaitProbe(String kind, List<Pod> probed) {
    for (Pod pod : probed) {
      await(() -> assertThat(probe(kind, pod)).endsWith("200"));
    }
  }

  /** Like the kubelet, it asks the pod's address, and does not check the certificate. */
  String probe(String kind, Pod pod) throws Exception {
    JsonNode get = pod.container().get(kind).get("httpGet");
    String server = server(get.get("scheme").asText(), pod, get.get("port").asText());
    return shell.curl("--write-out", "%{http_code}", server + get.get("path").asText());
  }

  String server(String scheme, Pod pod, String port) {
    return scheme + "://" + pod.address() + ":" + manifests.port(port);
  }

  /** Asks the server for operators, with the access token. */
  String ask(Pod pod, String path) throws Exception {
    String token = Files.readString(directory.resolve("admin-token")).strip();
    return shell.curl("-H", "Authorization: Bearer " + token, server("https", pod, "admin") + path);
  }

  /** Runs the manual's function {@code admin}. */
  String admin(Pod pod, String... arguments) throws Exception {
    String program = pod.environment(pod.container(), objects, pod.address()).get("RAFT_ADMIN");
    return shell.succeed(
        Shell.joined(
            List.of(pod.launcher().toString(), "java", String.valueOf(program)), arguments));
  }

  /** Runs the script {@code offline}, and then the command of the pod that it has asked for. */
  String offline(Pod pod, String... arguments) throws Exception {
    Shell.Ended ended = script("offline", 1, Shell.joined(List.of(pod.name()), arguments));
    assertThat(ended.status()).as(ended.output()).isZero();
    create(pod);
    List<String> command = new ArrayList<>(List.of(pod.launcher().toString()));
    for (JsonNode change :
        new JsonMapper().readTree(directory.resolve("overrides.json").toFile())) {
      if (change.get("path").asText().equals("/spec/containers/0/command")) {
        change.get("value").forEach(word -> command.add(pod.mounted(word.asText())));
      }
    }
    assertThat(command).hasSize(3 + arguments.length);
    return shell.succeed(command.toArray(String[]::new));
  }

  Shell.Ended script(String name, long waitSeconds, String... arguments) throws Exception {
    String path = "PATH=" + directory + ":" + System.getenv("PATH");
    String script = Manifests.FOLDER.resolve(name).toString();
    return shell.run(
        Shell.joined(List.of("env", path, "WAIT_SECONDS=" + waitSeconds, script), arguments));
  }

  static Path logOf(Pod pod) {
    return Path.of("target", "kubernetes-" + pod.name() + ".log");
  }

  private Map<String, String> files(String... names) throws IOException {
    Map<String, String> contents = new HashMap<>();
    for (String name : names) {
      contents.put(
          Path.of(name).getFileName().toString(), Files.readString(directory.resolve(name)));
    }
    return contents;
  }
}
