package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The documentation is true where a machine can tell. Code in it compiles: each block of Java,
 * Scala, Kotlin or HOCON follows a comment {@code <!-- snippet: FILE#NAME -->} and is what stands
 * between the two lines {@code // #NAME} of that file. The name {@code file} stands for the whole
 * file after its package. Links lead to files and headings that exist, the classes that the
 * architecture names are there, and versions are those of the build.
 */
class ReadmeTest {

  private static final Path PROJECT = Path.of("..").toAbsolutePath().normalize();
  private static final Path MANUAL = PROJECT.resolve("src-docs");
  private static final List<String> MODULES =
      List.of("", "examples", "examples/languages", "examples/spring", "examples/tools");
  private static final List<String> FOLDERS =
      List.of(
          "examples/deploy",
          "src-docs",
          "raft-actors/src",
          "raft-persistence-rocksdb/src",
          "raft-cluster-bridge/src",
          "raft-cluster-bridge/persistence/src");

  private static final Pattern BLOCK =
      Pattern.compile(
          "(?:<!-- snippet: (\\S+)#(\\S+) -->\n)?```(java|scala|kotlin|hocon)\n(.*?)```",
          Pattern.DOTALL);
  private static final Pattern FENCED =
      Pattern.compile("^```.*?^```$", Pattern.DOTALL | Pattern.MULTILINE);
  private static final Pattern LINK = Pattern.compile("\\[[^\\]]*]\\(([^)\\s]+)\\)");
  private static final Pattern HEADING = Pattern.compile("^#+ (.*)$", Pattern.MULTILINE);
  private static final Pattern TYPE = Pattern.compile("`([A-Z][a-z]+(?:[A-Z][A-Za-z]*)+)`");
  private static final Pattern PAGE_NAME = Pattern.compile("\\w[\\w/-]*\\.md\\b");
  private static final Pattern SOURCE =
      Pattern.compile(
          "examples/(bin|deploy)/.*|.*\\.(java|conf|properties|ya?ml|json|html|js|pml)");

  /** Every page of the project. */
  static Stream<Path> documents() throws IOException {
    List<Path> found = new ArrayList<>();
    for (String folder : MODULES) {
      try (Stream<Path> files = Files.list(PROJECT.resolve(folder))) {
        files.filter(ReadmeTest::isPage).forEach(found::add);
      }
    }
    for (String folder : FOLDERS) {
      try (Stream<Path> files = Files.walk(PROJECT.resolve(folder))) {
        files.filter(ReadmeTest::isPage).forEach(found::add);
      }
    }
    return found.stream().map(PROJECT::relativize).sorted();
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  @ParameterizedTest
  @MethodSource("documents")
  void codeBlocks_equalTheirSources(Path document) throws IOException {
    Matcher blocks = BLOCK.matcher(Files.readString(PROJECT.resolve(document)));
    while (blocks.find()) {
      assertThat(blocks.group(1)).as("the comment before\n%s", blocks.group(4)).isNotNull();
      assertThat(blocks.group(4)).isEqualTo(region(blocks.group(1), blocks.group(2)));
    }
  }

  @ParameterizedTest
  @MethodSource("documents")
  void links_leadToFilesAndHeadings(Path document) throws IOException {
    Path page = PROJECT.resolve(document);
    Matcher links = LINK.matcher(text(page));
    while (links.find()) {
      String link = links.group(1);
      if (!link.matches("https?:.*")) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
        assertThat(target).as(link).exists();
        if (parts.length == 2) {
          assertThat(anchors(target)).as(link).contains(parts[1]);
        }
      }
    }
  }

  @Test
  void manualPages_areInTheIndex() throws IOException {
    String index = text(MANUAL.resolve("index.md"));
    assertThat(documents().filter(page -> page.startsWith("src-docs")))
        .hasSizeGreaterThan(1)
        .allSatisfy(
            page -> {
              String name = page.getFileName().toString();
              if (!name.equals("index.md")) {
                assertThat(index).contains("(" + name + ")");
              }
            });
  }

  /** Covers log lines, alerts, the Javadoc, settings, scripts and the comments of tests. */
  @Test
  void pagesNamedOutsideTheManual_exist() throws IOException {
    List<Path> pages = documents().toList();
    Map<String, Path> named = new TreeMap<>();
    collectPageNames(PROJECT, named);
    named.keySet().removeIf(name -> name.endsWith("planted-bugs.md")); // A test writes this report.

    assertThat(named).containsKey("limits.md");
    named.forEach(
        (name, file) ->
            assertThat(pages).as("%s names %s", file, name).anyMatch(page -> page.endsWith(name)));
  }

  private static void collectPageNames(Path path, Map<String, Path> named) throws IOException {
    if (Files.isDirectory(path)) {
      try (Stream<Path> children = Files.list(path)) {
        for (Path child : children.toList()) {
          if (!child.getFileName().toString().matches("target|\\..*")) {
            collectPageNames(child, named);
          }
        }
      }
    } else if (SOURCE.matcher(PROJECT.relativize(path).toString()).matches()) {
      Files.readAllLines(path, StandardCharsets.ISO_8859_1).stream()
          .filter(line -> line.contains(".md"))
          .flatMap(line -> PAGE_NAME.matcher(line).results())
          .forEach(name -> named.put(name.group(), path));
    }
  }

  @Test
  void architecturePage_namesExistingClasses() throws IOException {
    Set<String> classes = new TreeSet<>();
    for (String module :
        List.of(
            "raft-actors",
            "raft-persistence-rocksdb",
            "raft-cluster-bridge",
            "raft-cluster-bridge/admin",
            "raft-actors/state")) {
      try (Stream<Path> files = Files.walk(PROJECT.resolve(module).resolve("src/main/java"))) {
        files.map(file -> file.getFileName().toString().replace(".java", "")).forEach(classes::add);
      }
    }
    classes.addAll(List.of("EventSourcedBehavior", "WriteNext")); // Pekko's; a message
    Matcher named = TYPE.matcher(text(MANUAL.resolve("architecture.md")));
    assertThat(named.results().map(match -> match.group(1)).collect(Collectors.toSet()))
        .hasSizeGreaterThan(10)
        .isSubsetOf(classes);
  }

  @Test
  void serviceVersions_equalThoseOfTheBuild() throws IOException {
    assertThat(Files.readString(MANUAL.resolve("first-service.md")))
        .contains("built with Pekko " + versionOf("pekko") + ":");
    assertThat(Files.readString(Path.of("wallet/pom.xml")).replaceAll("\\s", ""))
        .contains(artifact("logback-classic", "logback"))
        .contains(artifact("junit-jupiter", "junit"))
        .contains(artifact("awaitility", "awaitility"));
    assertThat(Files.readString(MANUAL.resolve("actors.md")))
        .contains(artifact("pekko-actor-testkit-typed_2.13", "pekko"))
        .contains(artifact("logback-classic", "logback"))
        .contains(artifact("junit-jupiter", "junit"));
    assertThat(Files.readString(MANUAL.resolve("spring.md")))
        .contains(artifact("spring-boot-starter-parent", "spring-boot.highest"));
    assertThat(Files.readString(MANUAL.resolve("dependencies.md")))
        .contains(versionOf("spring-boot") + " and " + versionOf("spring-boot.highest"))
        .contains("<version>" + versionOf("jackson") + "</version>");
  }

  /** The versions are those with which {@code OutsideApplicationIT} runs. */
  @Test
  void supportedVersions_equalTheTestedOnes() throws IOException {
    String lowest = versionOf("pekko.lowest");
    String journal = versionOf("pekko.lowest-for-journal");
    String highest = versionOf("pekko");
    assertThat(Files.readString(PROJECT.resolve("README.md")).replace('\n', ' '))
        .contains("works with Pekko %s, %s and %s,".formatted(lowest, journal, highest))
        .contains("journal with Pekko %s and %s.".formatted(journal, highest));
    assertThat(Files.readString(MANUAL.resolve("dependencies.md")))
        .contains(artifact("pekko-bom_2.13", "pekko"), "pekko-bom_2.13:" + highest)
        .contains("| Pekko | " + minor(lowest) + " or a later", "persistence` | " + minor(journal))
        .contains("%s, %s and %s".formatted(lowest, journal, highest))
        .contains(versionOf("jackson") + " and " + versionOf("jackson.highest"));
    assertThat(Files.readString(MANUAL.resolve("journal.md")))
        .contains(minor(journal) + " or a later 1.x");
  }

  private static String minor(String version) {
    return version.substring(0, version.lastIndexOf('.'));
  }

  private static String artifact(String name, String dependency) throws IOException {
    return "<artifactId>%s</artifactId><version>%s</version>"
        .formatted(name, versionOf(dependency));
  }

  private static String versionOf(String dependency) throws IOException {
    Matcher property =
        Pattern.compile("<" + dependency + "\\.version>(.*?)</")
            .matcher(Files.readString(PROJECT.resolve("pom.xml")));
    assertThat(property.find()).as(dependency).isTrue();
    return property.group(1);
  }

  private static String text(Path page) throws IOException {
    return FENCED.matcher(Files.readString(page)).replaceAll("");
  }

  /** The names that GitHub gives to the headings of a page. */
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(text(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(heading -> heading.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-'))
        .toList();
  }

  /** The lines between the two marks, without the indentation that they share. */
  private static String region(String file, String name) throws IOException {
    List<String> lines = Files.readAllLines(PROJECT.resolve(file));
    if (name.equals("file")) {
      return lines.stream()
          .skip(2)
          .filter(line -> !line.strip().matches("// #\\S+"))
          .collect(Collectors.joining("\n", "", "\n"));
    }
    List<Integer> marks = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).strip().matches("(//|#) #" + Pattern.quote(name))) {
        marks.add(i);
      }
    }
    assertThat(marks).as("lines with the mark #%s in %s", name, file).hasSize(2);
    return lines.subList(marks.get(0) + 1, marks.get(1)).stream()
            .filter(line -> !line.strip().matches("// #\\S+"))
            .collect(Collectors.joining("\n"))
            .stripTrailing()
            .stripIndent()
        + "\n";
  }
}
