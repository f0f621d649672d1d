package org.raftactors.examples.wallet;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.examples.process.Programs;
import org.raftactors.fixtures.Installed;

/** Checks the starter's image and unit without a node. KubernetesIT and SystemdIT run them. */
class StarterDeploymentTest {

  private static final String JAVA = System.getProperty("java.home") + "/bin/java";

  @Test
  void heap_growsWithTheMemoryOfTheContainer() throws Exception {
    Programs.Result result =
        Programs.run(
            JAVA,
            "-XX:MaxRAM=8g",
            "-XX:MaxRAMPercentage=50",
            "@wallet/jvm.options",
            "-XX:+PrintCommandLineFlags",
            "-version");

    assertThat(result.output()).contains("-XX:MaxHeapSize=" + (4L << 30));
  }

  /** The image and the unit take them from a variable, whose options precede all others. */
  @Test
  void optionsForSmallMachines_holdBeforeTheUsualOptions() throws Exception {
    Programs.Result result =
        Programs.run(
            Map.of("JDK_JAVA_OPTIONS", "@wallet/small-machine.options"),
            JAVA,
            "@wallet/jvm.options",
            "-Xmx1g",
            "-XX:+PrintCommandLineFlags",
            "-version");

    assertThat(result.status()).as(result.output()).isZero();
    assertThat(result.output())
        .contains("-XX:TieredStopAtLevel=1", "-XX:MaxNewSize=" + (24 << 20))
        .doesNotContain("warning");
  }

  @Test
  void image_hasTheEnvironmentOfEveryNode() throws IOException {
    List<String> variables =
        Files.readAllLines(Path.of("wallet/jvm.env")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(line -> "ENV " + line)
            .toList();

    assertThat(variables).isNotEmpty().isSubsetOf(Files.readAllLines(Path.of("wallet/Dockerfile")));
  }

  /** The figures are those of "How much disk to plan" in disks.md. */
  @Test
  void volume_fitsAHundredTransfersASecond() throws IOException {
    double ids = 1.6e9;
    double pairs = 100 * 120 * Duration.ofDays(5).toSeconds();
    double logs = 4 * 2 * 1.5 * (1 << 30);
    String manifest = Files.readString(Path.of("deploy/kubernetes/statefulset.yaml"));
    Matcher request = Pattern.compile("storage: (\\d+)Gi").matcher(manifest);

    assertThat(request.find()).isTrue();
    assertThat(Double.parseDouble(request.group(1)) * (1 << 30))
        .isGreaterThan(13 * (ids + pairs) + logs);
  }

  @Test
  void unit_passesTheCheckOfSystemd(@TempDir Path directory) throws Exception {
    Installed.program("systemd-analyze");
    String text = Files.readString(Path.of("deploy/systemd/wallet.service"));
    Path unit =
        Files.writeString(
            directory.resolve("wallet.service"),
            text.replace("ExecStart=java", "ExecStart=" + JAVA)
                .replaceAll("#(ReadWrite|Environment)", "$1"));

    Programs.Result result = Programs.run("systemd-analyze", "verify", unit.toString());

    assertThat(result.output()).doesNotContain("wallet"); // An unknown key is only a warning.
    assertThat(result.status()).as(result.output()).isZero();
  }
}
