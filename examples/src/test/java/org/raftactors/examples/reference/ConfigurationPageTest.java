package org.raftactors.examples.reference;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.examples.reference.SettingsFile.Entry;

/** Generates the reference of settings from the configuration files and their comments. */
class ConfigurationPageTest {

  /**
   * A section of the page.
   *
   * @param paths matches the beginning of a setting's path after {@code raft-actors.}. A setting
   *     belongs to the job with the longest match.
   */
  private record Job(String title, String paths) {
    int match(Entry entry) {
      String path = entry.path(entry.defaults().keySet().iterator().next());
      Matcher start = Pattern.compile("(raft-actors\\.)?(" + paths + ")").matcher(path);
      return start.lookingAt() ? start.end() : -1;
    }
  }

  private static final String PREFIX = "raft-actors.";

  private static final String INTRODUCTION =
      """
      # Configuration

      Put your settings into your `application.conf`. A node needs only the few that [Deploying](deploying.md) shows.
      Write a duration as `500ms`, `10s`, `5m`, `1h` or `1d`, and a size as `64 KiB` or `1 GiB`. The names on this page leave out
      the prefix `raft-actors.`, and defaults are in parentheses.

      Most deployments consider only the following settings. The later sections name all settings, and link to the
      `reference.conf` that gives the reason and the range of each. That file is also in the jar of its module.

      """;

  private static final List<Job> JOBS =
      List.of(
          new Job("Forming a cluster", "node\\.|discovery\\."),
          new Job("Clients", "node\\.client|codecs|remote\\."),
          new Job("Elections and reads", "partition\\.(election|heartbeat|lease)|leader-balancing"),
          new Job("Replication and overload", "partition\\.|replication-link"),
          new Job("Memory", "partition\\.(tail|kept)|heap|tails|kept-results|tables"),
          new Job(
              "Snapshots and the length of the log",
              "partition\\.(snapshot(?!-plugin)|log-)|snapshots"),
          new Job(
              "Starting, restarting and sleeping",
              "starts|sleep|recording|background-work|node\\.(eager|background)|partition\\.(restart|\\w+-stall|compare)"),
          new Job("Moving, splitting and merging partitions", "placement|reshaping"),
          new Job("The server for operators, and backups", "admin\\.server|periodic-backups"),
          new Job("The log archive", "log-archive"),
          new Job("Spring Boot", "spring\\."),
          new Job("Security", "security|admin"),
          new Job("The store on disk", "persistence\\.rocksdb\\.store|state\\."),
          new Job("The replicated journal", "persistence\\.replicated|lease\\."),
          new Job(
              "Persistence plugins",
              "persistence|node\\.(journal|snapshot)|partition\\.([a-z-]+-plugin-id|hosted)"),
          new Job(
              "Threads",
              "(client-|blocking-)?dispatcher|node\\.(loops|dispatcher)|partition\\.state-machine-d|snapshots\\.(blocking-)?dispatcher|persistence\\.rocksdb\\.(read|callback)-d"),
          new Job("Ending the process", "pekko\\.coordinated-shutdown|node\\.(terminate|exit)"));

  /** The page only points to these settings, because no application may change them. */
  private static final Job INTERNAL =
      new Job(
          "Internal settings",
          "pekko\\.(actor\\.serializ|serialization)|cbor-names|lazy-jackson"
              + "|pekko\\.actor\\.deployment|mailbox|permits|pekko\\.library-extensions|.*[.-]class$|node\\.journal-dispatcher"
              + "|persistence\\.replicated\\.(permits|dispatcher)");

  private static final String INTERNAL_TEXT =
      """
      Do not change the other settings in `reference.conf`, which register serializers, extensions, plugin classes and the stored
      names of messages. The library's messages also follow your `pekko.serialization.jackson` and
      `JacksonObjectMapperProviderSetup`, which must therefore be the same on all nodes.
      """;

  /** Matches what follows the name of a block that has Pekko's own settings. */
  private static final Pattern PEKKO_BLOCK =
      Pattern.compile("(?<=dispatcher|circuit-breaker|reason-overrides)\\..*");

  /** Each name in braces becomes a link to that file. */
  private static final String INCLUDES =
      """
      Your `application.conf` includes one of these files. They mostly change defaults of Pekko, and give the reason beside
      each setting. To override such a setting, put your line after the include.

      | Process | Without TLS | With TLS |
      |---|---|---|
      | a node whose application forms no Pekko cluster | {raft-node.conf} | {raft-node-tls.conf} |
      | every member of an existing Pekko application | {raft-guest.conf} | {raft-guest-tls.conf} |
      | a client without a replica | {raft-remote.conf} | {raft-remote-tls.conf} |
      | a node of the [journal](journal.md) | {raft-persistence.conf} | {raft-persistence-tls.conf} |
      | a client of the journal | {raft-persistence-client.conf} | {raft-persistence-client-tls.conf} |

      A client in your Pekko cluster also includes the file for members. The journal's files select its plugins through
      {raft-persistence-plugins.conf}, and give a node `bootstrap = off`, 16 partitions and a `cluster-kind`.
      """;

  /** The settings that the page describes, by the first sentences of their comments. */
  private static final List<String> DESCRIBED =
      List.of(
          """
          node.node-id node.initial-nodes persistence.rocksdb.store.directory node.bootstrap node.join
          node.cluster-id node.zone node.partitions node.repair-after admin.server.port
          admin.server.interface replication-link.port log-archive.directory log-archive.keep heap.memory
          partition.max-entry-bytes node.client.exactly-once.id-time-to-live
          """
              .split("\\s", 0));

  /** Names of settings, files and Java elements. */
  private static final Pattern CODE =
      Pattern.compile(
          "URI:\\S+(?<!,)|node-id@host:port|level=stale|Unknown\\(\\w+\\)"
              + "|\\b[A-Za-z][\\w$-]*+(\\.[A-Za-z][\\w$-]*+)++"
              + "|\\b(?!RocksDB|EdDSA|[KMGT]iB|CAs)[A-Za-z][a-z]+[A-Z][\\w$]+"
              + "|\\b[A-Z]+_[A-Z_]+|(?<word>\\b[a-z]++(-[a-z]++)++)");

  private final Map<String, List<Entry>> chapters = new LinkedHashMap<>();
  private final Map<Entry, Path> files = new HashMap<>();
  private Set<String> names = Set.of();

  @Test
  void page_namesEverySettingForApplications() throws IOException {
    List<Entry> library = new ArrayList<>();
    for (Path file : Sources.matching("resources/reference\\.conf")) {
      for (Entry entry : read(Files.readString(file))) {
        library.add(entry);
        files.put(entry, file);
      }
    }
    List<Job> jobs = new ArrayList<>(JOBS);
    jobs.forEach(job -> chapters.put(job.title(), new ArrayList<>()));
    jobs.add(INTERNAL);
    for (Entry entry : library) {
      Job job = jobs.stream().max(Comparator.comparingInt(each -> each.match(entry))).orElseThrow();
      assertThat(job.match(entry)).as("%s belongs to a job", entry).isPositive();
      if (!job.equals(INTERNAL)) {
        requireNonNull(chapters.get(job.title())).add(entry);
      }
    }
    read(Files.readString(Sources.only("resources/application\\.conf")));
    ReferencePage.check("configuration.md", getClass(), page(library));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv {\n a = 1\n}",
        "# The section.\nkv {\n # A.\n a = 1\n\n b = 2\n}",
        "kv {\n # Only the first.\n first = 1\n second = 2\n}"
      })
  void settingWithoutComment_isRefused(String text) {
    assertThatThrownBy(() -> read(text)).hasMessageContaining("the comment of kv.");
  }

  /** Also checks that each linked file explains all its settings. */
  private String includes() throws IOException {
    StringBuilder text = new StringBuilder();
    Matcher name = Pattern.compile("\\{(\\S+)}").matcher(INCLUDES);
    while (name.find()) {
      Path file = Sources.only("resources/" + name.group(1));
      read(Files.readString(file));
      name.appendReplacement(text, link(name.group(1), file));
    }
    return name.appendTail(text).toString();
  }

  private List<Entry> read(String text) {
    SettingsFile file = new SettingsFile(text);
    for (Entry entry : file.entries()) {
      for (String name : entry.defaults().keySet()) {
        var comment = assertThat(entry.comment()).as("the comment of %s", entry.path(name));
        comment.endsWith(".");
        // Otherwise a new setting would silently share the comment of the line before it.
        if (entry.defaults().size() > 1
            && entry.section().matches("(raft-actors|kv).*")
            && !name.contains(".")) {
          comment.contains(name);
        }
      }
    }
    return file.entries();
  }

  private String page(List<Entry> library) throws IOException {
    names =
        library.stream()
            .flatMap(entry -> entry.defaults().keySet().stream())
            .map(name -> name.replaceFirst(".*\\.", ""))
            .collect(Collectors.toSet());
    StringBuilder page = new StringBuilder(INTRODUCTION);
    DESCRIBED.forEach(path -> page.append(description(path, library)));
    page.append("\n## Files to include\n\n").append(includes());
    chapters.forEach(
        (title, entries) -> page.append("\n## " + title + "\n\n").append(chapter(entries)));
    return page + "\n## " + INTERNAL.title() + "\n\n" + INTERNAL_TEXT;
  }

  private String description(String path, List<Entry> library) {
    for (Entry entry : library) {
      for (var setting : entry.defaults().entrySet()) {
        if (entry.path(setting.getKey()).equals(PREFIX + path)) {
          String sentence = prose(ReferencePage.firstSentence(entry.comment()));
          return "- `%s` (`%s`): %s\n".formatted(path, setting.getValue(), sentence);
        }
      }
    }
    throw new AssertionError("no reference.conf has the setting " + PREFIX + path);
  }

  /** Returns one line for each block of a file. Blocks with Pekko's settings are only named. */
  private String chapter(List<Entry> entries) {
    Map<String, Set<String>> blocks = new LinkedHashMap<>();
    for (Entry entry : entries) {
      for (var setting : entry.defaults().entrySet()) {
        String whole = entry.path(setting.getKey());
        String path = PEKKO_BLOCK.matcher(whole).replaceFirst("");
        int dot = path.lastIndexOf('.');
        String block = path.substring(0, dot).replace(PREFIX, "");
        String value = path.equals(whole) ? " (`" + setting.getValue() + "`)" : "";
        blocks
            .computeIfAbsent(
                link(block, requireNonNull(files.get(entry))), _ -> new LinkedHashSet<>())
            .add("`" + path.substring(dot + 1) + "`" + value);
      }
    }
    StringBuilder lines = new StringBuilder();
    blocks.forEach(
        (block, own) -> lines.append("- " + block + ": " + String.join(", ", own) + "\n"));
    return lines.toString();
  }

  private static String link(String text, Path file) {
    return "[`%s`](%s)".formatted(text, ReferencePage.linkTo(file));
  }

  private String prose(String comment) {
    Matcher code = CODE.matcher(comment);
    return code.replaceAll(
        found -> code.group("word") == null || names.contains(found.group()) ? "`$0`" : "$0");
  }
}
