package org.raftactors.examples.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.process.ShippedJvm.DEPLOY;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Everything that starts a node follows {@code examples/deploy/jvm.options} and {@code
 * examples/deploy/jvm.env}.
 */
class ShippedJvmTest {

  private static final Path TOOLS = Path.of("tools", "bin");

  @TempDir Path image;

  @Test
  void java_acceptsTheFileOfOptions() throws Exception {
    Process java =
        ShippedJvm.java(List.of("-XX:+PrintCommandLineFlags", "-version"))
            .redirectErrorStream(true)
            .start();
    assertThat(new String(java.getInputStream().readAllBytes(), UTF_8))
        .contains("-XX:+ExitOnOutOfMemoryError");
    assertThat(java.waitFor()).isZero();
  }

  @Test
  void java_printsNoError_withTheStartersOptionsAndAClassArchive() throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String options = "@wallet/jvm.options";
    Path archive = image.resolve("wallet.jsa");
    Programs.run(java, options, "-XX:ArchiveClassesAtExit=" + archive, "--list-modules");
    assertThat(archive).exists();

    Programs.Result start =
        Programs.run(java, options, "-XX:SharedArchiveFile=" + archive, "-Xshare:on", "-version");

    assertThat(start.status()).as(start.output()).isZero();
    assertThat(start.output()).doesNotContain("[error]");
  }

  /** People copy the starter project away, so it needs files of its own. */
  @ParameterizedTest
  @ValueSource(strings = {"jvm.options", "jvm.env"})
  void starterProject_repeatsTheFile(String file) throws IOException {
    assertThat(Files.readAllLines(Path.of("wallet", file))).containsAll(ShippedJvm.linesOf(file));
  }

  /** The manifests can run any image, which may lack both files. */
  @Test
  void manifests_repeatBothFiles_forEveryContainer() throws IOException {
    List<JsonNode> containers = new ArrayList<>();
    for (Path file : filesIn(DEPLOY, ".yaml")) {
      try (MappingIterator<JsonNode> documents =
          new YAMLMapper().readerFor(JsonNode.class).readValues(file.toFile())) {
        documents.forEachRemaining(each -> each.findPath("containers").forEach(containers::add));
      }
    }
    containers.removeIf(container -> !container.has("image")); // A patch only adds variables.
    assertThat(containers).isNotEmpty();
    for (JsonNode container : containers) {
      Map<String, String> variables = new HashMap<>();
      for (JsonNode variable : container.path("env")) {
        variables.put(variable.get("name").asText(), variable.path("value").asText());
      }
      assertThat(variables).containsAllEntriesOf(ShippedJvm.environment());
      assertThat(variables.get("JDK_JAVA_OPTIONS")).contains(ShippedJvm.options());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bin/kv-node",
        "tools/bin/chaos-node",
        "tools/bin/chaos-billing-node",
        "tools/bin/chaos-journal-node",
        "tools/bin/chaos-wallet-node",
        "tools/bin/chaos-warehouse-node",
        "tools/bin/benchmark"
      })
  void script_passesBothFiles_withinTheImage(String script) throws Exception {
    String printed = run(script, Map.of("JAVA_OPTS", "-Xmx2g", "MALLOC_ARENA_MAX", ""));
    assertThat(printed).contains(ShippedJvm.options());
    ShippedJvm.environment()
        .forEach((name, value) -> assertThat(printed.lines()).contains(name + "=" + value));
  }

  @Test
  void script_keepsAVariableOfItsCaller() throws Exception {
    assertThat(run("bin/kv-node", Map.of("MALLOC_ARENA_MAX", "8"))).contains("MALLOC_ARENA_MAX=8");
  }

  @Test
  void scriptsAndUnit_haveNoCopyOfAnOption() throws IOException {
    for (Path folder :
        List.of(Path.of("bin"), TOOLS, Path.of("kubernetes"), DEPLOY.resolve("systemd"))) {
      for (Path file : filesIn(folder, "")) {
        assertThat(file)
            .content(UTF_8)
            .doesNotContain(ShippedJvm.options())
            .doesNotContain("MALLOC_", "TrimNativeHeap");
      }
    }
    assertThat(DEPLOY.resolve("systemd/kv-node.service"))
        .content(UTF_8)
        .contains("\nEnvironmentFile=/opt/kv/examples/deploy/jvm.env\n");
  }

  @Test
  void manual_linksToTheFiles_withoutNamingOptions() {
    for (String page : List.of("deploying.md", "disks.md")) {
      assertThat(Path.of("..", "src-docs", page))
          .content(UTF_8)
          .contains("(../examples/deploy/jvm.env)")
          .doesNotContain("-Dsun.")
          // The options for a class archive name the user's own file, so jvm.options lacks them.
          .doesNotContainPattern("-XX:(?!ArchiveClassesAtExit=|SharedArchiveFile=)");
    }
  }

  /** Runs a script with empty jars, and with a {@code java} that prints what it is given. */
  private String run(String script, Map<String, String> variables) throws Exception {
    copyAsTheDockerfileDoes();
    Path examples = image.resolve("opt/kv/examples");
    for (String jar :
        List.of("target/a.jar", "target/lib/raft-cluster-bridge-1.jar", "tools/target/a.jar")) {
      Files.createDirectories(examples.resolve(jar).getParent());
      Files.createFile(examples.resolve(jar));
    }
    copy(TOOLS, examples.resolve(TOOLS));
    Path java = Files.createDirectory(image.resolve("bin")).resolve("java");
    Files.writeString(
        java,
        """
        #!/bin/sh
        echo 'java.specification.version = 25'
        echo "$@"
        env | grep -E '^(%s)='
        """
            .formatted(String.join("|", ShippedJvm.environment().keySet())));
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("JAVA_HOME", image.toString());
    return Programs.run(environment, examples.resolve(script).toString(), "a", "b").output();
  }

  private void copyAsTheDockerfileDoes() throws IOException {
    for (String line : Files.readAllLines(Path.of("kubernetes", "Dockerfile"))) {
      if (line.startsWith("COPY ") && !line.contains("/target")) {
        List<String> words = List.of(line.split(" ", -1));
        Path target = Files.createDirectories(Path.of(image + words.get(words.size() - 1)));
        for (String source : words.subList(1, words.size() - 1)) {
          copy(Path.of("..", source), target);
        }
      }
    }
  }

  /** Copies a file, or the content of a folder, into a folder. */
  private static void copy(Path source, Path folder) throws IOException {
    for (Path file : filesIn(source, "")) {
      Path copy =
          folder.resolve(file.equals(source) ? file.getFileName() : source.relativize(file));
      Files.createDirectories(copy.getParent());
      Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  private static List<Path> filesIn(Path folder, String ending) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(each -> Files.isRegularFile(each) && each.toString().endsWith(ending))
          .toList();
    }
  }
}
