package org.raftactors.cluster.scenarios.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.Restore;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.internal.commands.backup.BackupFile;

/** Follows "After a restore" of the manual, and changes only the settings that it names. */
class RestoreChecklistTest {

  private static final Path MANUAL = Path.of("..", "src-docs");
  private static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
  private static final List<String> TODAY = List.of("n1", "n3", "n4");
  private static final String NODE = "raft-actors.node.";

  /** The settings of each node, as its operator has last left them. */
  private final Map<String, Config> files = new TreeMap<>();

  @TempDir private Path directory;

  @Test
  void checklist_coversEachFeatureAndEndsEachProcedure() throws IOException {
    assertThat(checklist())
        .contains(
            "(feeds.md#restores",
            "(without-recording.md#streams",
            "(without-recording.md#leader-work")
        .contains("(requests.md#reads", "`raft-admin resume`")
        .contains("`raft-admin calls", "`raft-admin cancel-calls", "`raft-admin pause-calls")
        .contains("(disks.md", "(without-recording.md", "(stuck.md", "(#reset-your-projections");
    for (String procedure :
        List.of(
            "Restoring from the log archive",
            "Recovery from the loss of a majority",
            "Cold standby")) {
      assertThat(section(procedure)).contains("(#after-a-restore)");
    }
    assertThat(MANUAL.resolve("platforms.md"))
        .content(UTF_8)
        .contains("restore.md#after-a-restore");
  }

  @Test
  @Tag("long")
  void checklist_leadsToAWorkingCluster_afterANodeWasReplaced() throws IOException {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      String oldId = foundAndReplaceANode(cluster);
      cluster.put("n4", "a", "saved");
      Path backup = directory.resolve("a.backup");
      try (InputStream stream = cluster.get("n4").node().backup(LONG)) {
        BackupFile.write(stream, backup);
      }
      cluster.put("n4", "a", "undone");
      TODAY.forEach(cluster::down);
      for (String id : TODAY) {
        Files.move(directory.resolve(id), directory.resolve(id + ".old"));
        Restore.restore(backup, directory.resolve(id));
      }

      Path place = Files.createDirectory(directory.resolve("new-backups"));
      followTheChecklist(cluster.nodes(TODAY), NODE + "bootstrap = on", backupsIn(place));
      TODAY.forEach(id -> start(cluster, id));
      cluster.awaitReady();

      assertThat(done(cluster.get("n4").started()).clusterId()).isNotEqualTo(oldId);
      assertThat(cluster.read("n4", "a", ReadLevel.LINEARIZABLE)).isEqualTo("saved");
      cluster.put("n1", "a", "new");
      done(cluster.get("n1").node().cluster().resume());
      Awaitility.await()
          .atMost(LONG)
          .untilAsserted(() -> assertThat(place).isDirectoryContaining("glob:**.ok"));
      edit("n4", NODE + "bootstrap = off");
      cluster.down("n4");
      start(cluster, "n4");
      cluster.awaitReady();
      assertThat(cluster.read("n4", "a", ReadLevel.LINEARIZABLE)).isEqualTo("new");
    }
  }

  private String foundAndReplaceANode(RealCluster cluster) throws IOException {
    String backups = backupsIn(Files.createDirectory(directory.resolve("backups")));
    for (String id : FOUNDERS) {
      edit(id, cluster.nodes(FOUNDERS), backups);
      start(cluster, id);
    }
    cluster.awaitReady();
    cluster.awaitIntroduced();
    String clusterId = done(cluster.get("n1").started()).clusterId();
    cluster.down("n2");
    edit(
        "n4",
        cluster.nodes(List.of("n1", "n3")),
        backups,
        NODE + "join = on",
        NODE + "replaces = n2");
    for (String id : TODAY) {
      edit(id, NODE + "bootstrap = off", NODE + "cluster-id = \"" + clusterId + "\"");
    }
    start(cluster, "n4");
    cluster.awaitReady();
    return clusterId;
  }

  /** Each setting in the checklist gets its new value, or is removed if it has none. */
  private void followTheChecklist(String... values) throws IOException {
    Config fresh = ConfigFactory.parseString(String.join("\n", values));
    for (var found :
        Pattern.compile("raft-actors\\.[\\w.-]+").matcher(checklist()).results().toList()) {
      String path = found.group();
      files.replaceAll((id, old) -> old.withoutPath(path).withFallback(fresh.withOnlyPath(path)));
    }
  }

  private void edit(String id, String... lines) {
    Config changes = ConfigFactory.parseString(String.join("\n", lines));
    files.merge(id, changes, (old, any) -> changes.withFallback(old));
  }

  private void start(RealCluster cluster, String id) {
    cluster.up(
        id,
        files.getOrDefault(id, ConfigFactory.empty()).entrySet().stream()
            .map(
                each ->
                    each.getKey() + " = " + each.getValue().render(ConfigRenderOptions.concise()))
            .toArray(String[]::new));
  }

  private static String backupsIn(Path place) {
    return "raft-actors.periodic-backups { every = 5s, directory = \"" + place + "\" }";
  }

  private static String checklist() throws IOException {
    return section("After a restore");
  }

  private static String section(String heading) throws IOException {
    String page = Files.readString(MANUAL.resolve("restore.md"));
    return page.split("\n## " + heading + "\n", -1)[1].split("\n## ", -1)[0];
  }
}
