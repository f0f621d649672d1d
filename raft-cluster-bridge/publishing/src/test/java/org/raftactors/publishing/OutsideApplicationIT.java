package org.raftactors.publishing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.publishing.Programs.PROJECT;
import static org.raftactors.publishing.Programs.property;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.testkit.internal.ports.FreePorts;

/**
 * Builds and runs applications that know the library only from the published folder. Their local
 * repository begins empty. It takes other libraries from the user's local repository, which is only
 * read, and downloads the rest.
 *
 * <p>The test builds the first service and the actors from the text of {@code first-service.md} and
 * {@code actors.md}, and a service with Spring Boot from {@code spring.md}. It also runs {@code
 * raft-cluster-bridge/publishing/src/outside} with the lowest and the highest versions that the
 * root {@code pom.xml} names. It compares {@code src/ordinary} before and after the starter is
 * added.
 */
@Tag("release")
@Tag("publishing")
class OutsideApplicationIT {

  private static final String LOWEST_PEKKO = property("pekko.lowest.version");
  private static final String LOWEST_FOR_JOURNAL = property("pekko.lowest-for-journal.version");
  private static final String HIGHEST_PEKKO = property("pekko.version");
  private static final String HIGHEST_JACKSON = property("jackson.highest.version");

  private static final String JACKSON = "jackson-[a-z0-9-]+(?:_2.13)?";
  private static final String JOURNAL_WORKED = "Checked the lease";
  private static final String MACHINE_WORKED = "Checked the balance after the second deposit";

  private static final String SOURCES =
      """
      <repository><id>published</id><url>%1$s</url>
        <releases><checksumPolicy>fail</checksumPolicy></releases>
        <snapshots><checksumPolicy>fail</checksumPolicy></snapshots>
      </repository>
      <repository><id>downloaded-before</id><url>%2$s</url>
        <releases><checksumPolicy>ignore</checksumPolicy></releases>
        <snapshots><enabled>false</enabled></snapshots>
      </repository>
      """;

  @TempDir private static Path shared;
  @TempDir private Path application;

  @BeforeAll
  static void publish() throws Exception {
    Publish.main("project=" + PROJECT, "output=" + shared, "private=true");
    String sources =
        SOURCES.formatted(
            shared.resolve("repository").toUri(), Path.of(property("local.repository")).toUri());
    Files.writeString(
        shared.resolve("settings.xml"),
        """
        <settings>
          <profiles><profile><id>sources</id>
            <repositories>%s</repositories><pluginRepositories>%s</pluginRepositories>
          </profile></profiles>
          <activeProfiles><activeProfile>sources</activeProfile></activeProfiles>
        </settings>
        """
            .formatted(sources, sources.replaceAll("(</?)repository>", "$1pluginRepository>")));
  }

  @Test
  void starterProject_passesItsTestsOutsideTheCheckout() throws Exception {
    copyProject(PROJECT.resolve("examples/wallet"));

    assertThat(
            maven("package", "-Dexec.skip", "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"))
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    String jar = "raft-cluster-state-" + property("raft.version") + ".jar";
    assertThat(application.resolve("target/lib").resolve(jar))
        .hasSameBinaryContentAs(PROJECT.resolve("raft-actors/state/target").resolve(jar));
  }

  @Test
  void actorsPage_passesItsTests_asTheManualPrintsIt() throws Exception {
    copyFromPage(
        "actors.md",
        "pom.xml",
        "src/test/resources/logback-test.xml",
        "src/main/java/Balances.java",
        "src/test/java/BalancesTest.java");

    assertThat(maven("test", "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"))
        .contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0")
        .doesNotContain("at org.raftactors.testkit.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"spring-boot.version", "spring-boot.highest.version"})
  void springPage_servesThroughAKillAndARollingRestart(String boot) throws Exception {
    String sources = "src/main/java/com/example/";
    copySpringPom(property(boot), "raft-cluster-admin");
    copyFromPage(
        "spring.md",
        sources + "Stock.java",
        sources + "StockService.java",
        "src/main/resources/application.yml",
        "src/test/java/com/example/StockServiceTest.java");
    assertThat(maven("package", "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"))
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");

    try (var cluster = new StockCluster(application)) {
      cluster.start(1);
      cluster.awaitReadiness(1, 503);
      cluster.start(2);
      cluster.start(3);
      cluster.beginWrites();
      cluster.awaitMoreWrites();
      cluster.awaitReadiness(1, 200);
      cluster.kill(1);
      cluster.awaitMoreWrites();
      cluster.start(1);
      for (int node = 1; node <= 3; node++) {
        List.of(1, 2, 3).forEach(each -> cluster.awaitReadiness(each, 200));
        cluster.stop(node);
        cluster.awaitMoreWrites();
        cluster.start(node);
      }
      cluster.awaitReadiness(3, 200);
      cluster.endWrites();
      assertThat(raftAdmin(cluster.adminPort(3), "nodes")).contains("n1", "n2", "n3");

      cluster.kill(1);
      cluster.kill(2);
      cluster.awaitReadiness(3, 503);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"spring-boot.version", "spring-boot.highest.version"})
  void ordinaryApplication_staysTheSame_whenTheStarterIsAdded(String boot) throws Exception {
    copyProject(Path.of("src/ordinary"));
    Path pom = application.resolve("pom.xml");
    Files.writeString(pom, Files.readString(pom).replace("BOOT", property(boot)));
    Set<String> before = observe(compile());
    assertThat(before)
        .contains("profile: 200 {\"blocked\":[\"mallory\"]}", "card: 200 {\"masked\":\"****4444\"}")
        .anyMatch(line -> line.startsWith("card as CBOR: 406"))
        .anyMatch(line -> line.startsWith("converters: "))
        .anyMatch(line -> line.startsWith("wrong password: 401"));

    for (String file : List.of("spring/Stock", "spring/StockService", "ordinary/OwnCbor")) {
      Path source = Path.of("src", file + ".java");
      Files.copy(source, application.resolve("src/main/java/com/example/" + source.getFileName()));
    }
    String classPath = compile("-Pstarter");

    // The codecs need these modules of Jackson 2, which Spring Boot 3 has anyway.
    Set<String> expected = new TreeSet<>(before);
    Stream.of("datatype-jdk8", "datatype-jsr310", "module-parameter-names")
        .forEach(module -> expected.add("module: jackson-" + module));
    assertThat(observe(classPath)).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(observe(classPath, "--spring.profiles.active=cbor"))
        .anyMatch(line -> line.startsWith("card as CBOR: 200"));
    assertThat(
            observe(compile("-Pstarter,reactive"), "--spring.main.web-application-type=reactive"))
        .contains("card: 200 {\"masked\":\"****4444\"}")
        .anyMatch(line -> line.startsWith("card as CBOR: 406"));

    // This annotation shows that the application has had Jackson 2, and Jackson 3 would ignore it.
    Path main = application.resolve("src/main/java/com/example/Ordinary.java");
    String databind = "com.fasterxml.jackson.databind";
    String naming =
        "@%s.annotation.JsonNaming(%<s.PropertyNamingStrategies.UpperCamelCaseStrategy.class) $0";
    Files.writeString(
        main,
        Files.readString(main).replaceFirst("public record Visit", naming.formatted(databind)));
    assertThat(observe(compile("-Pstarter")))
        .anyMatch(line -> line.startsWith("column: {\"Day\":"));
  }

  /** The gate runs the starter's tests with the other version. */
  @Test
  void springStarterAndExample_passTheirTests_withTheHighestBoot() throws Exception {
    copySpringPom(property("spring-boot.highest.version"), "raft-cluster-metrics");
    copyFolder(PROJECT.resolve("examples/spring"), "src");
    String options = "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
    assertThat(maven("package", options)).containsPattern("Tests run: [1-9].* Skipped: 0");

    // The example's settings would apply to the starter's tests.
    Files.move(application.resolve("src"), application.resolve("example-src"));
    Files.move(application.resolve("target"), application.resolve("example-target"));
    copyFolder(PROJECT.resolve("raft-cluster-bridge/spring"), "src/test");
    Path pom = application.resolve("pom.xml");
    Files.writeString(
        pom,
        Files.readString(pom).replaceFirst("(.*)starter-actuator(.*\n)", "$0$1starter-security$2"));
    assertThat(maven("test", options, "-Dmaven.compiler.release=25"))
        .containsPattern("Tests run: [1-9].* Skipped: 0");
  }

  @Test
  void application_runsAStateMachineButIsRefusedTheJournal_withTheLowestPekko() throws Exception {
    String classPath = build("-Ppekko-bom", "-Dpekko.version=" + LOWEST_PEKKO);

    Programs.Result refused = run(classPath, "journal");
    assertThat(refused.status()).isOne();
    assertThat(refused.output())
        .contains(
            ("The replicated journal of Raft Actors supports Pekko %s or a later 1.x, but this"
                    + " application has Pekko %s.")
                .formatted(LOWEST_FOR_JOURNAL.replaceFirst("\\.\\d+$", ""), LOWEST_PEKKO));
    assertThat(application.resolve("data")).doesNotExist();

    // The journal's jar refuses this Pekko in every actor system.
    String withoutJournal = classPath.replaceFirst("[^:]*raft-cluster-persistence[^:]*:", "");
    assertThat(run(withoutJournal, "machine").succeeded())
        .contains("Pekko " + LOWEST_PEKKO + " on", MACHINE_WORKED);
  }

  /** This BOM of Pekko also sets the versions of some, but not all, modules of Jackson. */
  @Test
  void application_runs_withTheLowestPekkoOfTheJournal() throws Exception {
    String classPath = build("-Ppekko-bom", "-Dpekko.version=" + LOWEST_FOR_JOURNAL);

    assertThat(versions(classPath, JACKSON)).hasSize(1);
    assertThat(run(classPath, "journal", "machine").succeeded())
        .contains("Pekko " + LOWEST_FOR_JOURNAL + " on", JOURNAL_WORKED, MACHINE_WORKED);
    assertThat(application.resolve("data")).isNotEmptyDirectory();
  }

  @Test
  void application_runs_withTheHighestPekkoAndJackson() throws Exception {
    String classPath = build("-Pjackson-bom,all-artifacts", "-Djackson.version=" + HIGHEST_JACKSON);

    assertThat(versions(classPath, "jackson-databind")).containsExactly(HIGHEST_JACKSON);
    assertThat(versions(classPath, "scala-library")).containsExactly(property("scala.version"));
    assertThat(run(classPath, "journal", "machine").succeeded())
        .contains("Pekko " + HIGHEST_PEKKO + " on", JOURNAL_WORKED, MACHINE_WORKED)
        .doesNotContain("is tested up to", "supports Jackson");
  }

  @Test
  void application_keepsItsPekkoAndJackson_withoutTheirBoms() throws Exception {
    String classPath = build("-Ppekko-modules", "-Dpekko.version=" + LOWEST_FOR_JOURNAL);

    assertThat(versions(classPath, "pekko-[a-z0-9-]+_2.13")).containsExactly(LOWEST_FOR_JOURNAL);
    assertThat(versions(classPath, JACKSON)).hasSize(1);
  }

  /** Saves each file from the first block of code that follows its name on a page of the manual. */
  private void copyFromPage(String name, String... files) throws IOException {
    String page = Files.readString(PROJECT.resolve("src-docs").resolve(name));
    for (String file : files) {
      Matcher block =
          Pattern.compile("`" + Pattern.quote(file) + "`.*?```\\w+\n(.*?)```", Pattern.DOTALL)
              .matcher(page);
      assertThat(block.find()).as("the page has the file %s", file).isTrue();
      Files.createDirectories(application.resolve(file).getParent());
      Files.writeString(application.resolve(file), block.group(1));
    }
  }

  /** Saves the pom of {@code spring.md}, with a version of Spring Boot and a further artifact. */
  private void copySpringPom(String boot, String artifact) throws IOException {
    copyFromPage("spring.md", "pom.xml");
    Path pom = application.resolve("pom.xml");
    Files.writeString(
        pom,
        Files.readString(pom)
            .replace(property("spring-boot.highest.version"), boot)
            .replaceFirst("(.*)raft-cluster-spring-boot-starter(.*\n)", "$0$1" + artifact + "$2"));
  }

  /** Runs the command line from Spring Boot's jar, as {@code spring.md} does. */
  private String raftAdmin(int port, String command) throws Exception {
    List<String> line =
        List.of(
            Programs.JDK.resolve("bin/java").toString(),
            "-cp",
            "target/stock-1.jar",
            "-Dloader.main=org.raftactors.admin.cli.AdminTool",
            "org.springframework.boot.loader.launch.PropertiesLauncher",
            command);
    return Programs.run(application, Map.of("RAFT_NODES", "http://127.0.0.1:" + port), line)
        .succeeded();
  }

  private void copyProject(Path project) throws IOException {
    Files.copy(project.resolve("pom.xml"), application.resolve("pom.xml"));
    copyFolder(project, "src");
  }

  private void copyFolder(Path project, String folder) throws IOException {
    Files.createDirectories(application.resolve(folder).getParent());
    try (Stream<Path> files = Files.walk(project.resolve(folder))) {
      for (Path file : files.toList()) {
        Files.copy(file, application.resolve(project.relativize(file)));
      }
    }
  }

  /** Compiles a copy of {@code src/outside}, and returns the class path of its libraries. */
  private String build(String profiles, String version) throws Exception {
    copyProject(Path.of("src/outside"));
    return compile("-Dlogback.version=" + property("logback.version"), profiles, version);
  }

  private String compile(String... options) throws Exception {
    Stream<String> goals =
        Stream.of(
            "compile",
            "dependency:build-classpath",
            "-Dmdep.outputFile=class-path.txt",
            "-Draft.version=" + property("raft.version"));
    maven(Stream.concat(goals, Stream.of(options)).toArray(String[]::new));
    return Files.readString(application.resolve("class-path.txt"));
  }

  /** Runs {@code src/ordinary} in empty folders, and returns what it has observed of itself. */
  private Set<String> observe(String classPath, String... arguments) throws Exception {
    Path run = Files.createTempDirectory(application, "run");
    int port = FreePorts.findBlock(2);
    List<String> command = new ArrayList<>(List.of(Programs.JDK.resolve("bin/java").toString()));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g"));
    command.add("-Djava.io.tmpdir=" + Files.createDirectory(run.resolve("tmp")));
    command.addAll(
        List.of(
            "-cp",
            application.resolve("target/classes") + File.pathSeparator + classPath,
            "com.example.Ordinary",
            "--raft-actors.node.node-id=n1",
            "--raft-actors.node.initial-nodes[0]=n1@127.0.0.1:" + port,
            "--pekko.remote.artery.canonical.hostname=127.0.0.1",
            "--pekko.remote.artery.canonical.port=" + port,
            "--raft-actors.persistence.rocksdb.store.directory=" + run.resolve("data")));
    command.addAll(List.of(arguments));
    String output =
        Programs.run(Files.createDirectory(run.resolve("work")), Map.of(), command).succeeded();
    assertThat(output).doesNotContain(" ERROR ");
    return output
        .lines()
        .filter(line -> line.startsWith("> "))
        .map(line -> line.substring(2))
        .collect(Collectors.toSet());
  }

  private String maven(String... arguments) throws Exception {
    List<String> all = new ArrayList<>(List.of(arguments));
    // As global settings, so that the user's own settings with their proxies still apply.
    all.addAll(List.of("--global-settings", shared.resolve("settings.xml").toString()));
    all.add("-Dmaven.repo.local=" + shared.resolve("local"));
    return Programs.maven(application, all).succeeded();
  }

  private Programs.Result run(String classPath, String... parts) throws Exception {
    List<String> command = new ArrayList<>(List.of(Programs.JDK.resolve("bin/java").toString()));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g"));
    command.add("-Djava.io.tmpdir=" + application);
    command.addAll(List.of("-cp", "target/classes" + File.pathSeparator + classPath));
    command.addAll(List.of("com.example.Main", application.resolve("data").toString()));
    command.add(String.valueOf(FreePorts.findBlock(3)));
    command.addAll(List.of(parts));
    return Programs.run(application, Map.of(), command);
  }

  /** Returns the versions of the jars whose artifact's name matches a pattern. */
  private static Set<String> versions(String classPath, String artifact) {
    return Pattern.compile("/" + artifact + "/(\\d[^/]*)/")
        .matcher(classPath)
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toSet());
  }
}
