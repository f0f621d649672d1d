package org.raftactors.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigResolveOptions;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks what the pods of {@code examples/deploy/kubernetes} are given, without starting them. */
@Tag("release")
@Tag("processes")
@EnabledOnOs(value = OS.LINUX, disabledReason = "it runs the pods' commands")
class ManifestsTest {

  private final Shell shell;

  ManifestsTest(@TempDir Path directory) {
    shell = new Shell(directory);
  }

  @Test
  void manifests_agreeOnPortsAndLabels() throws Exception {
    Manifests manifests = Manifests.ofTheJournal(shell);
    JsonNode policy = manifests.get("NetworkPolicy", "app");
    JsonNode labels = manifests.statefulSet().at("/spec/template/metadata/labels");
    List<String> ports = manifests.statefulSet().findValue("ports").findValuesAsText("name");
    assertThat(ports).containsAll(policy.findValuesAsText("port"));
    for (String name : List.of("app", "app-nodes")) {
      JsonNode service = manifests.get("Service", name);
      assertThat(ports).containsAll(service.findValuesAsText("targetPort"));
      assertThat(service.at("/spec/selector")).isEqualTo(labels);
    }
    assertThat(manifests.settings().get("node.conf"))
        .contains("replication-link.port = " + manifests.port("links"))
        .contains(":" + manifests.port("remoting"));
    assertThat(manifests.get("PodDisruptionBudget", "app").at("/spec/selector/matchLabels"))
        .isEqualTo(labels);
    JsonNode ofMembers =
        manifests.get("Deployment", "app-members").at("/spec/template/metadata/labels");
    JsonNode guarded = policy.at("/spec/podSelector/matchExpressions/0");
    String key = guarded.get("key").asText();
    assertThat(guarded.get("values")).containsExactly(labels.get(key), ofMembers.get(key));
    assertThat(policy.findValue("app-member")).isEqualTo(ofMembers.get("app-member"));
  }

  @Test
  void starter_getsTlsAndItsVolume_withItsOwnSettingsKept() throws Exception {
    Pod pod = new Pod(shell.directory(), Manifests.ofTheStarter(shell), 0, 0);

    Config config = settings(pod, "../wallet/src/main/resources", pod.address());

    assertThat(config.getString("pekko.remote.artery.transport")).isEqualTo("tls-tcp");
    assertThat(config.getBoolean("pekko.remote.deployment.enable-allow-list")).isTrue();
    assertThat(config.getString("raft-actors.persistence.rocksdb.store.directory"))
        .isEqualTo(pod.mounted(Namespace.VOLUME));
    assertThat(config.getString("raft-actors.node.bootstrap")).isEqualTo("off");
    for (String section : List.of("log-archive", "periodic-backups")) {
      assertThatThrownBy(() -> config.getConfig("raft-actors." + section).resolve())
          .hasMessageContaining(Manifests.NO_PLACE);
    }
    assertThat(config.getInt("http-port")).isEqualTo(pod.manifests().port("http"));
    assertThat(config.getInt("raft-actors.node.partitions")).isEqualTo(1);
  }

  /** With other values, the pods of release 0.6.0 would not find their volumes or each other. */
  @Test
  void journal_keepsTheReleasedNamesAndPlaces() throws Exception {
    Pod pod = new Pod(shell.directory(), Manifests.ofTheJournal(shell), 1, 0);
    JsonNode spec = pod.manifests().statefulSet().get("spec");

    Config config = settings(pod, "src/main/resources", pod.address());

    assertThat(spec.get("serviceName").asText()).isEqualTo("app-nodes");
    assertThat(spec.at("/volumeClaimTemplates/0/metadata/name").asText()).isEqualTo("data");
    assertThat(config.getString("raft-actors.persistence.rocksdb.store.directory"))
        .isEqualTo(pod.mounted("/var/lib/raft"));
    assertThat(config.getString("raft-actors.node.node-id")).isEqualTo("app-1");
    assertThat(config.getStringList("raft-actors.node.initial-nodes"))
        .contains("app-1@app-1.app-nodes.shop.svc.cluster.local:2551");
    assertThat(config.getString("pekko.remote.artery.transport")).isEqualTo("tls-tcp");
  }

  @Test
  void offline_runsJournalAdmin_whenTheStatefulSetNamesNoProgram() throws Exception {
    Shell.writeScript(
        shell.directory().resolve("kubectl"),
        """
        #!/bin/sh
        case "$1 $2" in
          run*) echo "$@" ;;
          'get pod/'*) echo 0 ;;
        esac
        """);
    String path = "PATH=" + shell.directory() + ":" + System.getenv("PATH");
    String script = Manifests.FOLDER.resolve("offline").toString();

    assertThat(shell.succeed("env", "-u", "PROGRAM", path, script, "app-0", "recover"))
        .contains("[\"java\",\"org.raftactors.journal.JournalAdmin\",\"recover\"]");
  }

  @ParameterizedTest
  @CsvSource({"10.1.2.3, 10.1.2.3", "fd00::17, [fd00::17]"})
  void member_namesItsAddress_asRemotingNeedsIt(String ip, String host) throws Exception {
    Pod member = new Pod(shell.directory(), Manifests.ofTheJournal(shell), 4, 0);

    assertThat(
            settings(member, "src/main/resources", ip)
                .getString("pekko.remote.artery.canonical.hostname"))
        .isEqualTo(host);
  }

  /** Reads the file that the pod's options name, with the resources of an application. */
  private static Config settings(Pod pod, String resources, String ip) throws Exception {
    pod.initialize(Map.of("app", pod.manifests().settings()), ip);
    Map<String, String> variables = pod.environment(pod.container(), Map.of(), ip);
    String file =
        variables.getOrDefault("JDK_JAVA_OPTIONS", "").replaceAll(".*-Dconfig.file=(\\S+).*", "$1");
    URL[] folder = {Path.of(resources).toUri().toURL()};
    // The parent has the library's files, but also the shop's application.conf.
    try (var loader =
        new URLClassLoader(folder, ManifestsTest.class.getClassLoader()) {
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals("application.conf") ? findResources(name) : super.getResources(name);
          }
        }) {
      return ConfigFactory.parseFile(
              Path.of(file).toFile(), ConfigParseOptions.defaults().setClassLoader(loader))
          .withFallback(ConfigFactory.parseMap(variables))
          .resolve(ConfigResolveOptions.noSystem().setAllowUnresolved(true));
    }
  }
}
