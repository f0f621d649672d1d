package org.raftactors.examples.reference;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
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
  private record Job(String title, String manual, String paths) {
    int match(Entry entry) {
      String path = entry.path(entry.defaults().keySet().iterator().next());
      Matcher start = Pattern.compile("(raft-actors\\.)?(" + paths + ")").matcher(path);
      return start.lookingAt() ? start.end() : -1;
    }
  }

  private static final String INTRODUCTION =
      """
      # Configuration

      This page names every setting with its default, and describes those that most deployments must consider. The other settings
      are described in the `reference.conf` to which their section links, and which is also in the jar of its module.
      A node needs only a few of these settings, which
      [Deploying](deploying.md#configuration) shows.

      Put your settings into your `application.conf`, in the HOCON format that Pekko uses. The full name of a setting is the
      name of its section, a dot, and the name in the table, as in `raft-actors.node.node-id`. Write a duration as `500ms`, `10s`,
      `5m`, `1h` or `1d`, and a size as `64 KiB`, `16 MiB` or `1 GiB`. The [glossary](concepts.md#glossary) defines the terms.

      """;

  private static final List<Job> JOBS =
      List.of(
          new Job(
              "Forming a cluster",
              "See [starts](deploying.md#starts) and [nodes](scaling.md).",
              "node\\.|discovery\\."),
          new Job(
              "Clients",
              "See [requests](requests.md) and [sessions](requests.md#exactly-once).",
              "node\\.client|codecs"),
          new Job(
              "Clients without a replica",
              "See [clients](embedding.md#clients-without-a-replica).",
              "remote\\."),
          new Job(
              "Elections and reads",
              "See [leaders](scaling.md#leaders) and [reads](requests.md#reads).",
              "partition\\.(election|heartbeat|lease)|leader-balancing"),
          new Job(
              "Replication and overload",
              "See [overload](requests.md#overload-and-large-commands).",
              "partition\\.|replication-link"),
          new Job(
              "Memory",
              "See [the shares of the heap](limits.md#the-heap).",
              "partition\\.(tail|kept)|heap|tails|kept-results|tables"),
          new Job(
              "Snapshots and the length of the log",
              "See [snapshots](without-recording.md#state-on-the-heap) and"
                  + " [streams](without-recording.md#streams).",
              "partition\\.(snapshot(?!-plugin)|log-)|snapshots"),
          new Job(
              "Starting, restarting and sleeping",
              "See [many partitions](scaling.md#many-partitions) and [sleep](scaling.md#sleep).",
              "starts|sleep|recording|background-work|node\\.(eager|background)|partition\\.(restart|\\w+-stall|compare)"),
          new Job(
              "Moving, splitting and merging partitions",
              "See [placement](scaling.md#placing-replicas-and-leaders) and [elastic"
                  + " partitions](scaling.md#splitting-and-merging-partitions).",
              "placement|reshaping"),
          new Job(
              "The server for operators, and backups",
              "See [HTTP for operators](deploying.md#http-for-operators) and [periodic"
                  + " backups](backups.md#periodic-backups).",
              "admin\\.server|periodic-backups"),
          new Job(
              "The log archive",
              "See [restoring to a point in time](backups.md#the-log-archive).",
              "log-archive"),
          new Job("Spring Boot", "See [the starter](spring.md).", "spring\\."),
          new Job("Security", "See [security](security.md).", "security|admin"),
          new Job("The store on disk", "See [disks](disks.md).", "persistence\\.rocksdb\\.store"),
          new Job("State on disk", "See [the state store](disks.md#the-state-store).", "state\\."),
          new Job(
              "The replicated journal",
              "See [the journal](journal.md) and [its queries](journal-queries.md).",
              "persistence\\.replicated|lease\\."),
          new Job(
              "Persistence plugins",
              "A node selects its plugins itself. See [the plugin](persistence-plugin.md) and"
                  + " [plain actors](plain-actors.md#partitions-as-plain-actors).",
              "persistence|node\\.(journal|snapshot)|partition\\.([a-z-]+-plugin-id|hosted)"),
          new Job(
              "Threads",
              "A *dispatcher* is a thread pool of Pekko.",
              "(client-|blocking-)?dispatcher|node\\.(loops|dispatcher)|partition\\.state-machine-d|snapshots\\.(blocking-)?dispatcher|persistence\\.rocksdb\\.(read|callback)-d"),
          new Job(
              "Ending the process",
              "See [exit codes](limits.md#exit-codes-of-a-node).",
              "pekko\\.coordinated-shutdown|node\\.(terminate|exit)"));

  /** The page only points to these settings, because no application may change them. */
  private static final Job INTERNAL =
      new Job(
          "Internal settings",
          """
          The `reference.conf` files also register the library's serializers, extensions and plugin classes, the dispatchers
          of its journals, and the stored names of its messages
          (`raft-actors.cbor-names`). Do not change these settings. The library's Jackson messages take further features and
          limits from your `pekko.serialization.jackson` and `JacksonObjectMapperProviderSetup`, which must therefore be the
          same on all nodes.\
          """,
          "pekko\\.(actor\\.serializ|serialization)|cbor-names|lazy-jackson"
              + "|pekko\\.actor\\.deployment|mailbox|permits|pekko\\.library-extensions|.*[.-]class$|node\\.journal-dispatcher"
              + "|persistence\\.replicated\\.(permits|dispatcher)");

  /** Each name in braces becomes a link to that file. */
  private static final String INCLUDES =
      """
      Your `application.conf` includes one of these files. They mostly change defaults of Pekko, and give the reason beside
      each setting. To override such a setting, put your line after the include.

      | Process | Without TLS | With TLS |
      |---|---|---|
      | a node whose application forms no Pekko cluster | {raft-node.conf} | {raft-node-tls.conf} |
      | every member of an [existing Pekko application](embedding.md) | {raft-guest.conf} | {raft-guest-tls.conf} |
      | a [client without a replica](embedding.md#clients-without-a-replica) | {raft-remote.conf} | {raft-remote-tls.conf} |
      | a node of the [journal](journal.md) | {raft-persistence.conf} | {raft-persistence-tls.conf} |
      | a client of the journal | {raft-persistence-client.conf} | {raft-persistence-client-tls.conf} |

      A client in your Pekko cluster also includes the file for members. The journal's files select its plugins through
      {raft-persistence-plugins.conf}, and give a node `bootstrap = off`, 16 partitions and a `cluster-kind`.
      The example key-value service explains its own settings in its {application.conf}.\
      """;

  /** The ends of the paths of the settings whose descriptions the page repeats. */
  private static final List<String> DESCRIBED =
      List.of(
          """
          node.node-id node.zone initial-nodes node.join repair-after node.partitions node.bootstrap
          node.cluster-id id-time-to-live election-timeout-min max-entry-bytes replication-link.port
          heap.memory command-timeout server.port server.interface periodic-backups.directory
          periodic-backups.every periodic-backups.keep log-archive.directory log-archive.keep
          base-every store.directory min-free-disk
          """
              .split("\\s", 0));

  /** Names of settings, files and Java elements. */
  private static final Pattern CODE =
      Pattern.compile(
          "URI:\\S+(?<!,)|node-id@host:port|level=stale|Unknown\\(\\w+\\)"
              + "|\\b[A-Za-z][\\w$-]*+(\\.[A-Za-z][\\w$-]*+)++"
              + "|\\b(?!RocksDB|EdDSA|[KMGT]iB|CAs)[A-Za-z][a-z]+[A-Z][\\w$]+"
              + "|\\b[A-Z]+_[A-Z_]+|(?<word>\\b[a-z]++(-[a-z]++)++)");

  private final Map<String, String> sections = new HashMap<>();
  private final Map<String, List<Entry>> chapters = new LinkedHashMap<>();
  private final Map<String, String> introductions = new HashMap<>();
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
    assertThat(DESCRIBED).allMatch(end -> library.stream().anyMatch(entry -> has(entry, end)));
    List<Job> jobs = new ArrayList<>(JOBS);
    jobs.forEach(job -> chapter(job.title(), job.manual()));
    chapter("Files to include", includes());
    chapter(INTERNAL.title(), INTERNAL.manual());
    jobs.add(INTERNAL);
    for (Entry entry : library) {
      Job job = jobs.stream().max(Comparator.comparingInt(each -> each.match(entry))).orElseThrow();
      assertThat(job.match(entry)).as("%s belongs to a job", entry).isPositive();
      if (!job.equals(INTERNAL)) {
        requireNonNull(chapters.get(job.title())).add(entry);
      }
    }
    ReferencePage.check("configuration.md", getClass(), page());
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
      name.appendReplacement(text, link(file));
    }
    return name.appendTail(text).toString();
  }

  private List<Entry> read(String text) {
    SettingsFile file = new SettingsFile(text);
    sections.putAll(file.sections());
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

  private void chapter(String title, String introduction) {
    chapters.put(title, new ArrayList<>());
    introductions.put(title, introduction);
  }

  private String page() {
    names =
        chapters.values().stream()
            .flatMap(List::stream)
            .flatMap(entry -> entry.defaults().keySet().stream())
            .map(name -> name.replaceFirst(".*\\.", ""))
            .collect(Collectors.toSet());
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (String title : chapters.keySet()) {
      String anchor = title.toLowerCase(Locale.ROOT).replaceAll("[.,]", "").replace(' ', '-');
      page.append("- [%s](#%s)\n".formatted(title, anchor));
    }
    chapters.forEach(
        (title, entries) -> {
          page.append("\n## " + title + "\n\n" + introductions.get(title) + "\n");
          entries.stream()
              .collect(
                  Collectors.groupingBy(Entry::section, LinkedHashMap::new, Collectors.toList()))
              .forEach((section, own) -> page.append(section(section, own)));
        });
    return page.toString();
  }

  /** Returns a table of the described settings, and a list of the others for each file. */
  private String section(String section, List<Entry> entries) {
    StringBuilder text = new StringBuilder();
    text.append(
        section.isEmpty() ? "\n### Settings with their full names\n" : "\n### `" + section + "`\n");
    StringBuilder rows = new StringBuilder();
    Map<Path, List<String>> others = new LinkedHashMap<>();
    for (Entry entry : entries) {
      Map<String, String> defaults = entry.defaults();
      if (DESCRIBED.stream().anyMatch(end -> has(entry, end))) {
        rows.append(
            "| %s | %s | %s |\n"
                .formatted(
                    cell(defaults.keySet()), cell(defaults.values()), prose(entry.comment())));
      } else {
        List<String> list =
            others.computeIfAbsent(requireNonNull(files.get(entry)), file -> new ArrayList<>());
        defaults.forEach((name, value) -> list.add("`%s` (`%s`)".formatted(name, value)));
      }
    }
    if (!rows.isEmpty()) {
      String comment = sections.remove(section); // A section can recur in several chapters.
      if (comment != null) {
        text.append("\n" + prose(comment) + "\n");
      }
      text.append("\n| Setting | Default | Description |\n|---|---|---|\n").append(rows);
    }
    others.forEach(
        (file, list) ->
            text.append("\n%s describes %s.\n".formatted(link(file), String.join(", ", list))));
    return text.toString();
  }

  private static boolean has(Entry entry, String end) {
    return entry.defaults().keySet().stream()
        .anyMatch(name -> entry.path(name).endsWith("." + end));
  }

  private static String link(Path file) {
    String path = ReferencePage.project().relativize(file).toString().replace('\\', '/');
    return "[`%s`](../%s)".formatted(file.getFileName(), path);
  }

  private static String cell(Collection<String> texts) {
    return texts.stream().collect(Collectors.joining("`<br>`", "`", "`"));
  }

  private String prose(String comment) {
    Matcher code = CODE.matcher(comment);
    return code.replaceAll(
        found -> code.group("word") == null || names.contains(found.group()) ? "`$0`" : "$0");
  }
}
