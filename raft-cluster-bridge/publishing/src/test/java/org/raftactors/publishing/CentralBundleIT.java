package org.raftactors.publishing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.raftactors.publishing.Programs.PROJECT;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.fixtures.Installed;

/** Publishes with a throwaway key, and checks the result against the rules of Maven Central. */
@Tag("release")
@Tag("publishing")
class CentralBundleIT {

  private static final String VERSION = Programs.property("raft.version");
  private static final String BOM = "raft-actors-bom";

  /** These names are released, so they never change. */
  private static final List<String> LIBRARIES =
      List.of(
          "raft-actors",
          "raft-persistence-rocksdb",
          "raft-cluster-bridge",
          "raft-cluster-state",
          "raft-cluster-testkit",
          "raft-cluster-admin",
          "raft-cluster-http",
          "raft-cluster-metrics",
          "raft-cluster-persistence",
          "raft-cluster-s3",
          "raft-cluster-spring-boot-starter");

  private static final List<String> JARS = List.of(".jar", "-sources.jar", "-javadoc.jar");
  private static final Map<String, String> OWNER =
      Map.of(
          "url", "https://example.org/?a=1&b=2",
          "scm", "https://example.org/code.git",
          "developer", "A <test> & its key",
          "email", "test@example.org",
          "key", "test@example.org");

  @TempDir private static Path keys;
  @TempDir private static Path output;

  @BeforeAll
  static void publishWithANewKey() throws Exception {
    Installed.program("gpg");
    run("gpg", "--batch", "--passphrase=", "--quick-generate-key", "test@example.org", "ed25519")
        .succeeded();
    publish(output, OWNER).succeeded();
  }

  @AfterAll
  static void stopTheAgentOfTheKey() throws Exception {
    if (Files.exists(keys.resolve("pubring.kbx"))) {
      run("gpgconf", "--kill", "gpg-agent").succeeded();
    }
  }

  @Test
  void bundle_holdsTheLibrariesAndNothingElse() throws IOException {
    List<String> expected = new ArrayList<>();
    for (Path file : artifacts()) {
      for (String end : List.of("", ".asc", ".md5", ".sha1", ".sha256", ".sha512")) {
        expected.add(output.resolve("repository").relativize(file) + end);
      }
    }
    try (ZipFile bundle = new ZipFile(output.resolve("central-bundle.zip").toFile())) {
      assertThat(bundle.stream().map(ZipEntry::getName))
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }

  @Test
  void signatures_matchTheirFiles() throws Exception {
    for (Path file : artifacts()) {
      run("gpg", "--batch", "--verify", file + ".asc", file.toString()).succeeded();
    }
  }

  @Test
  void poms_standAloneWithAllMetadata() throws IOException {
    for (Path file : artifacts().stream().filter(f -> f.toString().endsWith(".pom")).toList()) {
      assertThat(Files.readString(file))
          .doesNotContain("${", "<parent>", "<profiles>", "<scope>test", "<repositories>");
      Pom pom = Pom.read(file);
      assertThat(file).isEqualTo(file(pom.artifact(), ".pom"));
      for (String demanded : List.of("name", "description", "licenses/license/url", "scm/url")) {
        assertThat(pom.texts(demanded)).as("%s in %s", demanded, file).hasSize(1);
      }
      assertThat(pom.texts("url")).containsExactly(OWNER.get("url"));
      assertThat(pom.texts("developers/developer/name")).containsExactly(OWNER.get("developer"));
      assertThat(pom.texts("scm/connection")).containsExactly("scm:git:" + OWNER.get("scm"));
      assertThat(pom.texts("dependencies/dependency/version"))
          .hasSameSizeAs(pom.texts("dependencies/dependency"));
    }
  }

  @Test
  void boms_manageOnlyTheLibrariesAndRocksDb() throws IOException {
    for (String scala : List.of("", "_3")) {
      Pom bom = Pom.read(file(BOM + scala, ".pom"));
      assertThat(bom.texts("dependencyManagement/dependencies/dependency/artifactId"))
          .containsExactlyElementsOf(
              Stream.concat(LIBRARIES.stream().map(name -> name + scala), Stream.of("rocksdbjni"))
                  .toList());
      assertThat(bom.texts("dependencies/dependency")).isEmpty();
    }
  }

  @Test
  void scala3Artifacts_nameOnlyBuildsForScala3() throws IOException {
    for (String name : LIBRARIES) {
      Pom pom = Pom.read(file(name + "_3", ".pom"));
      assertThat(pom.xml()).doesNotContain("_2.1");
      assertThat(pom.texts("dependencies/dependency/artifactId"))
          .hasSameSizeAs(Pom.read(file(name, ".pom")).texts("dependencies/dependency"))
          .filteredOn(artifact -> artifact.matches("(raft|pekko)-.*"))
          .isNotEmpty()
          .allMatch(artifact -> artifact.endsWith("_3"));
      assertThat(file(name + "_3", ".jar")).hasSameBinaryContentAs(file(name, ".jar"));
    }
  }

  @Test
  void jars_holdTheLicenceAndTheirContent() throws IOException {
    for (String name : LIBRARIES) {
      for (String suffix : JARS) {
        try (FileSystem jar = FileSystems.newFileSystem(file(name, suffix));
            Stream<Path> files = Files.walk(jar.getPath("/"))) {
          assertThat(Files.readString(jar.getPath("META-INF/LICENSE"), UTF_8))
              .isEqualTo(Files.readString(PROJECT.resolve("LICENSE")));
          String content = List.of(".class", ".java", "/index.html").get(JARS.indexOf(suffix));
          assertThat(files.map(Path::toString)).anyMatch(file -> file.endsWith(content));
        }
      }
    }
  }

  @Test
  void jars_areModulesWithoutSplitPackages() throws IOException {
    List<String> packages = new ArrayList<>();
    for (String name : LIBRARIES) {
      try (JarFile jar = new JarFile(file(name, ".jar").toFile())) {
        Attributes manifest = jar.getManifest().getMainAttributes();
        assertThat(manifest.getValue("Automatic-Module-Name")).isEqualTo(name.replace('-', '.'));
        assertThat(manifest.getValue("Implementation-Version")).isEqualTo(VERSION);
      }
      ModuleDescriptor module =
          ModuleFinder.of(file(name, ".jar")).findAll().iterator().next().descriptor();
      packages.addAll(module.packages());
    }
    assertThat(packages).contains("org.raftactors").doesNotHaveDuplicates();
  }

  @Test
  void command_namesAllMissingProperties_beforeItBuilds() throws Exception {
    // The settings of whoever runs this test may define the properties.
    Path settings = Files.writeString(output.resolve("settings.xml"), "<settings/>");
    List<String> arguments = new ArrayList<>(List.of("--non-recursive", "-Ppublish", "validate"));
    arguments.addAll(List.of("--settings", settings.toString()));
    arguments.add("-Dmaven.repo.local=" + Programs.property("local.repository"));

    Programs.Result result = Programs.maven(PROJECT, arguments);

    assertThat(result.status()).isNotZero();
    for (String name : OWNER.keySet()) {
      assertThat(result.output()).contains("Set the property publish." + name + " to");
    }
  }

  @ParameterizedTest
  @CsvSource({"url, example.org", "scm, git@example.org:a", "developer, ${user}", "email, nobody"})
  void owner_refusesAWrongValue(String name, String value) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Owner.of(ownerWith(name, value)))
        .withMessageStartingWith("The property publish.%s is '%s', but", name, value);
  }

  @Test
  void publishing_leavesNoBundle_withAnUnknownKey(@TempDir Path other) throws Exception {
    Files.writeString(other.resolve("central-bundle.zip"), "of an earlier run");

    Programs.Result result = publish(other, ownerWith("key", "unknown@example.org"));

    assertThat(result.status()).isNotZero();
    assertThat(result.output()).contains("key 'unknown@example.org' of the property publish.key");
    assertThat(other.resolve("central-bundle.zip")).doesNotExist();
  }

  private static Map<String, String> ownerWith(String name, String value) {
    Map<String, String> owner = new HashMap<>(OWNER);
    owner.put(name, value);
    return owner;
  }

  private static List<Path> artifacts() {
    List<Path> files = new ArrayList<>();
    for (String scala : List.of("", "_3")) {
      files.add(file(BOM + scala, ".pom"));
      for (String name : LIBRARIES) {
        files.add(file(name + scala, ".pom"));
        JARS.forEach(suffix -> files.add(file(name + scala, suffix)));
      }
    }
    return files;
  }

  private static Path file(String artifact, String suffix) {
    return output.resolve(
        "repository/org/raftactors/%1$s/%2$s/%1$s-%2$s%3$s".formatted(artifact, VERSION, suffix));
  }

  /** Publishes in a process of its own, so that {@code gpg} sees only the throwaway key. */
  private static Programs.Result publish(Path to, Map<String, String> owner) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Programs.JDK.resolve("bin/java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", "target/classes"));
    command.addAll(List.of(Publish.class.getName(), "project=" + PROJECT, "output=" + to));
    owner.forEach((name, value) -> command.add(name + "=" + value));
    return run(command.toArray(String[]::new));
  }

  private static Programs.Result run(String... command) throws Exception {
    return Programs.run(Path.of("."), Map.of("GNUPGHOME", keys.toString()), List.of(command));
  }
}
