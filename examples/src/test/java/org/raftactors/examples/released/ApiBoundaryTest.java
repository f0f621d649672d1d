package org.raftactors.examples.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.released.ApiList.Source;

/** Everything in the library is either in the list of the API or marked as internal. */
class ApiBoundaryTest {

  private static final String REMEDY =
      "either add it to <sourceFileIncludes> in the root pom.xml, or mark it @InternalApi";

  private static final Pattern SNIPPET =
      Pattern.compile("<!-- snippet: (\\S+\\.java)#\\S+ -->\n```java\n(.*?)```", Pattern.DOTALL);
  private static final Pattern IMPORT =
      Pattern.compile("^import (?:static )?(org\\.raftactors\\S*\\.(\\w+));", Pattern.MULTILINE);

  private static final Pattern TYPE_IN_TABLE =
      Pattern.compile("(?m)^\\| `(\\w+)` \\| `(org\\.raftactors[\\w.]*)` \\|");

  /**
   * These classes are no API, but cannot move. Logs and the facts of other nodes have the name of
   * the exception, and the settings of users have the other names.
   */
  private static final List<String> FIXED_NAMES =
      List.of(
          "cluster.dispatcher.CallerRunsExecutor",
          "cluster.dispatcher.SteadyExecutor",
          "codec.CodecException",
          "codec.LazyJackson",
          "journal.connection.PermitMailbox",
          "journal.plugin.RaftJournal",
          "journal.plugin.RaftSnapshotStore",
          "journal.plugin.RaftStateStoreProvider",
          "journal.query.RaftReadJournalProvider",
          "persistence.rocksdb.journal.RocksDbJournal",
          "persistence.rocksdb.query.RocksDbReadJournalProvider",
          "persistence.rocksdb.snapshot.RocksDbSnapshotStore",
          "spring.RaftAutoConfiguration");

  private static final List<Source> SOURCES = ApiList.sources();
  private static final List<Source> PUBLIC_TYPES = ApiList.publicTypes();
  private static final Set<String> API_PACKAGES = packagesOf(ApiList.types());

  @Test
  void packages_areEitherApiOrMarkedInternal() {
    assertThat(packagesOf(SOURCES))
        .filteredOn(name -> API_PACKAGES.contains(name) == InternalMarks.isOnPackage(name))
        .as("packages that are neither or both; for each, " + REMEDY)
        .isEmpty();
  }

  @Test
  void publicTypes_areEitherApiOrMarkedInternal() {
    assertThat(PUBLIC_TYPES)
        .filteredOn(type -> API_PACKAGES.contains(type.packageName()))
        .extracting(Source::name)
        .filteredOn(name -> ApiList.contains(name) == InternalMarks.isOnType(name))
        .as("types that are neither or both; for each, " + REMEDY)
        .isEmpty();
  }

  @Test
  void otherPublicTypes_lieBelowInternal_unlessTheirNamesMustStay() {
    assertThat(PUBLIC_TYPES)
        .extracting(Source::name)
        .filteredOn(name -> ApiList.contains(name) == name.contains(".internal."))
        .map(name -> name.substring("org.raftactors.".length()))
        .as("types that are API below internal, or that lie outside of it and are no API")
        .containsExactlyInAnyOrderElementsOf(FIXED_NAMES);
  }

  @Test
  void list_namesExistingFilesAndTheirPackageComments() {
    Set<String> possible = new TreeSet<>();
    for (Source source : SOURCES) {
      possible.add(source.name().replace('.', '/') + ".java");
      possible.add(source.packageName().replace('.', '/') + "/*.java");
    }
    assertThat(ApiList.ENTRIES).isNotEmpty().doesNotHaveDuplicates().isSubsetOf(possible);
    for (String name : API_PACKAGES) {
      String folder = name.replace('.', '/');
      assertThat(ApiList.ENTRIES).containsAnyOf(folder + "/*.java", folder + "/package-info.java");
    }
  }

  @Test
  void apiSignatures_exposeNoFurtherInternalTypes() {
    List<String> known =
        ApiList.read(Path.of("examples/src/test/resources/exposed-internals.txt"))
            .lines()
            .filter(line -> !line.startsWith("#"))
            .toList();
    assertThat(ReleasedApi.types().stream().flatMap(type -> Signatures.exposures(type).stream()))
        .as("uses of internal types in the API; avoid a new use, or mark the member @InternalApi")
        .containsExactlyInAnyOrderElementsOf(known);
  }

  @Test
  void manualSnippets_useOnlyTheApi() throws IOException {
    Set<String> used = new TreeSet<>();
    for (Path page : ApiList.manual()) {
      Matcher snippet = SNIPPET.matcher(Files.readString(page));
      while (snippet.find()) {
        used.addAll(typesIn(snippet.group(2), ApiList.read(Path.of(snippet.group(1)))));
      }
    }
    used.retainAll(PUBLIC_TYPES.stream().map(Source::name).collect(Collectors.toSet()));
    assertThat(used).contains("org.raftactors.state.Rows").allMatch(ApiList::contains, "is API");
  }

  @Test
  void javadocOverview_listsTheSameApiTypesAsTheConcepts() {
    String file = ".mvn/config/javadoc-overview.html";
    assertThat(ApiList.read(Path.of("pom.xml"))).contains(file + "</overview>");
    List<String> overview =
        ApiList.TYPE
            .matcher(ApiList.read(Path.of(file)))
            .results()
            .map(MatchResult::group)
            .toList();
    List<String> concepts =
        TYPE_IN_TABLE
            .matcher(ApiList.read(Path.of("src-docs/concepts.md")))
            .results()
            .map(row -> row.group(2) + "." + row.group(1))
            .toList();

    assertThat(overview)
        .hasSize(22)
        .isEqualTo(concepts)
        .isSubsetOf(ApiList.types().stream().map(Source::name).toList());
  }

  /** Returns the types that a snippet names in full, or through an import of its source file. */
  private static List<String> typesIn(String snippet, String source) {
    StringBuilder names = new StringBuilder(snippet);
    Matcher imported = IMPORT.matcher(source);
    while (imported.find()) {
      if (Pattern.compile("\\b" + imported.group(2) + "\\b").matcher(snippet).find()) {
        names.append(' ').append(imported.group(1));
      }
    }
    return ApiList.TYPE.matcher(names).results().map(MatchResult::group).toList();
  }

  private static Set<String> packagesOf(List<Source> sources) {
    return sources.stream().map(Source::packageName).collect(Collectors.toCollection(TreeSet::new));
  }
}
