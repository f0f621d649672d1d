package org.raftactors.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.examples.process.Programs;
import org.raftactors.fixtures.Installed;

/** The deployments of the key-value service use command lines that {@code kv-node} takes. */
class DeploymentsTest {

  private static final Path KUBERNETES = Path.of("kubernetes").toAbsolutePath();
  private static final Path UNIT = Path.of("deploy", "systemd", "kv-node.service");
  private static final String CONTAINER = "/spec/template/spec/containers/0";

  @TempDir Path directory;

  @Test
  void initialPod_createsNoCluster_unlessItIsTheFirstStart() throws Exception {
    NodeArguments node = node("kv-1", Map.of());
    assertThat(node.host()).isEqualTo("kv-1.kv-nodes.shop.svc.cluster.local");
    assertThat(node.seeds()).hasSize(yaml("statefulset").at("/spec/replicas").asInt());
    assertThat(NodeSettings.bootstraps(node.config())).isFalse();
    assertThat(NodeSettings.bootstraps(node("kv-1", Map.of("KV_BOOTSTRAP", "on")).config()))
        .isTrue();
  }

  @Test
  void furtherPod_joinsThePresentNodes() throws Exception {
    NodeArguments node = node("kv-10", Map.of("KV_GENERATIONS", "kv-1=2", "KV_CLUSTER_ID", "c7"));
    assertThat(node.joins()).isTrue();
    assertThat(node.config().getString("raft-actors.node.cluster-id")).isEqualTo("c7");
    assertThat(node.replaces()).isEmpty();
    assertThat(node.seeds()).map(NodeArguments.Seed::id).containsExactly("kv-0", "kv-1-g2", "kv-2");
  }

  @Test
  void pod_replacesItsFormerNode_onANewVolume() throws Exception {
    Map<String, String> settings = Map.of("KV_GENERATIONS", "kv-1=2,\r\nkv-2=3\n");
    assertThat(node("kv-1", settings).replaces()).isEqualTo("kv-1");
    assertThat(node("kv-2", settings).replaces()).isEqualTo("kv-2-g2");
    assertThat(node("kv-2", settings).nodeId()).isEqualTo("kv-2-g3");
    assertThat(node("kv-0", settings)).isEqualTo(node("kv-0", Map.of()));
    assertThat(pod("kv-1", Map.of("KV_GENERATIONS", "kv1=2")).output())
        .startsWith("kv-pod: KV_GENERATIONS has 'kv1=2'");
  }

  @Test
  void manifests_nameThePortsOfTheNode() throws Exception {
    NodeArguments node = node("kv-0", Map.of());
    String links =
        pod("kv-0", Map.of())
            .output()
            .lines()
            .dropWhile(word -> !word.equals("--link-port"))
            .toList()
            .get(1);
    List<String> ports =
        List.of(String.valueOf(node.port()), links, String.valueOf(node.httpPort()));
    assertThat(yaml("statefulset").findValuesAsText("containerPort")).isEqualTo(ports);
    assertThat(yaml("services").findValuesAsText("port")).isEqualTo(ports);
    assertThat(yaml("network-policy").at("/spec/ingress/0").findValuesAsText("port"))
        .isEqualTo(ports);
  }

  @Test
  void rollingRestart_deletesNoPod_whileTheClusterNeedsIt() throws Exception {
    String kubectl =
        """
        case "$*" in
          get*) echo 3 ;;
          *'kv-pod id') echo "${2#pod/}-g2" ;;
          *'ready --without kv-1-g2 '*) exit 1 ;;
          delete*) echo "deleted $2" ;;
        esac\
        """;
    assertThat(
            Programs.run(
                fake("kubectl", kubectl), KUBERNETES.resolve("rolling-restart").toString()))
        .isEqualTo(new Programs.Result(1, "deleted pod/kv-2\ndeleted pod/kv-0\n"));
  }

  @Test
  void rollingRestart_returnsToAPod_afterAnotherPodHasTheFix() throws Exception {
    String kubectl =
        """
        case "$*" in
          get*) echo 3 ;;
          *'pod/'*'-0 '*'ready --without'*) touch "$0.fixed" ;;
          *'ready --without'*) test -e "$0.fixed" ;;
          delete*) echo "${2##*-}" ;;
          wait*-1*Ready*) rm "$0.fixed" ;;
        esac\
        """;
    for (Path folder : List.of(KUBERNETES, Path.of("deploy/kubernetes"))) {
      assertThat(
              Programs.run(fake("kubectl", kubectl), folder.resolve("rolling-restart").toString()))
          .isEqualTo(new Programs.Result(0, "0\n2\n1\n"));
    }
  }

  @Test
  void unit_startsAnInitialNodeOrOneThatJoins() throws Exception {
    String settings = Files.readString(UNIT.resolveSibling("kv-node.env"));
    assertThat(NodeSettings.bootstraps(service(settings).config())).isFalse();
    assertThat(service(settings.replace("#KV_CLUSTER", "KV_CLUSTER")).joins()).isTrue();
  }

  @Test
  void deployments_nameARevocationList_fromTheFirstStart() throws Exception {
    assertThat(pod("kv-0", Map.of()).output()).contains("--tls-crl\n/etc/kv/tls/ca.crl\n");
    assertThat(Files.readString(UNIT)).contains("--tls-crl /etc/kv/ca.crl ");
  }

  @Test
  void unit_passesTheCheckOfSystemd() throws Exception {
    Installed.program("systemd-analyze");
    Path installed =
        Files.createSymbolicLink(directory.resolve("bin"), Path.of("bin").toAbsolutePath());
    Path unit = directory.resolve(UNIT.getFileName());
    Files.writeString(
        unit, Files.readString(UNIT).replace("/opt/kv/examples/bin", installed.toString()));
    Programs.Result result = Programs.run("systemd-analyze", "verify", unit.toString());
    Files.delete(installed);
    assertThat(result.output()).doesNotContain("kv-node"); // an unknown key is only a warning
    assertThat(result.status()).as(result.output()).isZero();
  }

  private static NodeArguments service(String settings) throws Exception {
    Properties unit = new Properties();
    unit.load(new StringReader(Files.readString(UNIT)));
    String script =
        settings + "set -u -- " + unit.getProperty("ExecStart") + "; shift; printf '%s\\n' \"$@\"";
    return parse(Programs.run("sh", "-c", script));
  }

  private NodeArguments node(String pod, Map<String, String> settings) throws Exception {
    return parse(pod(pod, settings));
  }

  private static NodeArguments parse(Programs.Result printed) throws BadArgumentException {
    assertThat(printed.status()).as(printed.output()).isZero();
    return NodeArguments.parse(printed.output().lines().toArray(String[]::new));
  }

  /** Runs the container's command, with a {@code kv-node} that prints its arguments. */
  private Programs.Result pod(String name, Map<String, String> settings) throws Exception {
    JsonNode container = yaml("statefulset").at(CONTAINER);
    Map<String, String> environment = new HashMap<>(fake("kv-node", "printf '%s\\n' \"$@\""));
    yaml("settings")
        .get("data")
        .properties()
        .forEach(each -> environment.put(each.getKey(), each.getValue().asText()));
    environment.putAll(settings);
    Map<String, String> fields = Map.of("metadata.name", name, "metadata.namespace", "shop");
    for (JsonNode variable : container.get("env")) {
      String value =
          fields.getOrDefault(
              variable.findPath("fieldPath").asText(), variable.path("value").asText());
      for (Map.Entry<String, String> earlier : environment.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      environment.put(variable.get("name").asText(), value);
    }
    List<String> command = new ArrayList<>();
    container.get("command").forEach(word -> command.add(word.asText()));
    container.get("args").forEach(word -> command.add(word.asText()));
    command.set(0, KUBERNETES.resolve(command.get(0)).toString());
    return Programs.run(environment, command.toArray(String[]::new));
  }

  /** Returns an environment in which a script stands in for a program. */
  private Map<String, String> fake(String program, String script) throws IOException {
    Path file = Files.writeString(directory.resolve(program), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return Map.of("PATH", directory + File.pathSeparator + System.getenv("PATH"));
  }

  /** The first document of a manifest. */
  private static JsonNode yaml(String name) throws IOException {
    return new YAMLMapper().readTree(KUBERNETES.resolve(name + ".yaml").toFile());
  }
}
