package org.raftactors.examples.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.raftactors.examples.benchmark.Benchmark;
import org.raftactors.examples.chaos.Chaos;
import org.raftactors.examples.kv.KvHelp;
import org.raftactors.examples.kv.KvNode;
import org.raftactors.examples.process.Programs;
import org.raftactors.examples.reference.ReferencePage;
import org.raftactors.examples.simulation.Simulate;
import org.raftactors.journal.admin.JournalTool;

/**
 * Generates the reference of all commands from what they print for {@code --help}. The commands for
 * operators go into the manual, and the other scripts into a page beside the examples.
 */
class CommandsPageTest {

  private static final Path BIN = ReferencePage.project().resolve("examples/bin");
  private static final String[] HELP = {"--help"};
  private static final Pattern CODE =
      Pattern.compile("(?<![\\w-])--[a-z][a-z-]*|\\b[A-Z]+(_[A-Z]+)+|\\bhttps?://\\S*[^\\s.,]");

  /** An option that so many commands explain in the same words is explained only once. */
  private static final int SHARED_BY = 2;

  private static final String OPERATORS =
      """
      # Commands

      This page lists the commands for operators with their options. Each command prints the same text when you add `--help`.
      The program `raft-admin` runs from the jars of your service, which must include `raft-cluster-admin`.
      [HTTP for operators](deploying.md#http-for-operators) shows how to start it.

      The command `get` runs your state machine, as do `log-archive restore` and `check` unless it records. For that, start
      `AdminTool` from a program of your own, with `withGet` or `withApplications`. For the replicated journal, run
      [`journal-admin`](#journal-admin) instead.

      The scripts of the examples have [their own page](../examples/COMMANDS.md).
      """;

  private static final String SHARED_OPTIONS =
      """

      ### Shared options

      Several commands have the following options. The usage of each command shows which of them it takes. If a command
      gives such an option another meaning, the command's own table says so.
      """;

  private static final String JOURNAL =
      """

      ## journal-admin

      The program `org.raftactors.journal.JournalAdmin` calls itself `journal-admin`. It has all commands of `raft-admin`
      except `get`, and takes its nodes from `RAFT_NODES`. It also has the following commands for the
      [replicated journal](journal.md). Run it with the class path, the configuration and the environment of your
      application. [Imports and exports](journal-import.md) have no command, because your application runs them.
      """;

  private static final String EXAMPLES =
      """
      # Scripts of the examples

      This page lists the scripts in `examples/bin` with their options and exit statuses. The scripts print the same text
      when you add `--help`. If you are new here, first [run a cluster](../src-docs/first-service.md#run-a-cluster) with `kv-cluster`. Then read and
      write keys with `kv`, and look at the cluster with `kv-admin`, which the manual calls `raft-admin`.

      | Script | Use it to |
      |---|---|
      | [`wallet`](#wallet) | start three nodes of the starter project on one machine |
      | [`kv-cluster`](#kv-cluster) | start three nodes of the example key-value service on one machine |
      | [`kv-node`](#kv-node) | run one node of that service |
      | [`kv`](#kv) | read and write keys |
      | [`kv-admin`](../src-docs/commands.md#raft-admin) | look at, change, back up and recover a cluster |
      | [`shop`](#shop) | start three processes of a shop that uses Pekko Persistence |
      | [`demo`](#demo) | watch three nodes in one process replace their leader |
      | [`benchmark`](#benchmark) | measure speed on your machine |
      | [`beside-etcd`](#beside-etcd) | compare the service's speed with that of etcd |
      | [`chaos`](#chaos) | test real nodes under faults |
      | [`chaos-node`](#chaos-node), [`chaos-journal-node`](#chaos-journal-node), [`chaos-wallet-node`](#chaos-wallet-node) | run a node for `chaos`, which does so itself |
      | [`simulate`](#simulate) | test the protocol in a simulation |
      | [`run-test`](#run-test) | run one test of the project |

      `wallet`, `kv-cluster`, `shop`, `demo` and `run-test` build the project if necessary. The other scripts need a finished build, and end with status 1
      if the build or Java 17 is missing. The environment variable `JAVA_HOME` chooses the Java installation, `JAVA_OPTS` passes
      options to the JVM, and `KV_LOG_LEVEL` sets the level of the log. With `KV_BUILD=never`, no script builds anything.
      """;

  private static final String CHAOS_NODES =
      """

      ## chaos-node

      This script is `kv-node` with further HTTP routes, which only `chaos` uses. It has the same options and exit statuses.

      ## chaos-wallet-node

      `chaos --workload wallet` starts this node of the first service. Do not start it yourself.

      ## chaos-journal-node

      This script runs one member of the application of `chaos --workload journal`. Only `chaos` starts it.
      """;

  /** A row of a list in a help text, such as an option with its meaning. */
  private record Row(String term, String text) {}

  private final StringBuilder page = new StringBuilder();

  /** The options that the page has explained once for all commands. */
  private final Set<Row> shared = new HashSet<>();

  @Test
  void manualPage_showsTheHelpOfEveryCommandForOperators() throws Throwable {
    String overview = printed(() -> KvHelp.admin(""));
    Map<String, String> commands = adminCommands("", overview);
    assertThat(overview).as("commands without a group").doesNotContain("of this program:");
    assertThat(list("Commands", overview)).doesNotHaveDuplicates();
    page.append(OPERATORS);
    section("## raft-admin", overview);
    sharedOptions(commands.values());
    commands.forEach((command, help) -> section("### raft-admin " + command, help));
    page.append(JOURNAL);
    for (Row command : list("Commands", journalAdmin("--help"))) {
      if (!commands.containsKey(command.term())) {
        section("### journal-admin " + command.term(), journalAdmin(command.term(), "--help"));
      }
    }
    ReferencePage.check("commands.md", getClass(), page.toString());
  }

  @Test
  void examplesPage_showsTheHelpOfEveryOtherScript() throws Throwable {
    page.append(EXAMPLES);
    section("## wallet", script("wallet"));
    section("## kv-cluster", script("kv-cluster"));
    section("## kv-node", printed(() -> KvNode.main(HELP)));
    section("## kv", printed(KvHelp::kv));
    section("## shop", script("shop"));
    section("### shop bench", script("shop", "bench"));
    section("## demo", script("demo"));
    section("## benchmark", printed(() -> Benchmark.main(HELP)));
    section("## beside-etcd", script("beside-etcd"));
    section("## chaos", printed(() -> Chaos.main(HELP)));
    page.append(CHAOS_NODES);
    section("## simulate", printed(() -> Simulate.main(HELP)));
    section("## run-test", script("run-test"));
    try (Stream<Path> files = Files.list(BIN)) {
      assertThat(files.filter(file -> Files.isExecutable(file) && !file.endsWith("kv-admin")))
          .allSatisfy(file -> assertThat(page).contains("\n## " + file.getFileName() + "\n"));
    }
    ReferencePage.check(Path.of("examples/COMMANDS.md"), getClass(), page.toString());
  }

  /** Returns the help of each command that a help text lists, followed by that of its steps. */
  private static Map<String, String> adminCommands(String parent, String help) throws Throwable {
    Map<String, String> commands = new LinkedHashMap<>();
    for (Row row : list("Commands", help)) {
      String command = (parent + " " + row.term()).strip();
      String own = printed(() -> KvHelp.admin(command));
      commands.put(command, own);
      commands.putAll(adminCommands(command, own));
    }
    return commands;
  }

  private static String journalAdmin(String... arguments) throws Throwable {
    return printed(
        () ->
            new JournalTool(ConfigFactory::empty, System.out, System.err).run(List.of(arguments)));
  }

  /** Explains the options that many commands share, so that later tables leave them out. */
  private void sharedOptions(Collection<String> helps) {
    List<Row> all = helps.stream().flatMap(help -> list("Options", help).stream()).toList();
    List<Row> options =
        all.stream()
            .filter(option -> Collections.frequency(all, option) >= SHARED_BY)
            .distinct()
            .sorted(Comparator.comparing(Row::term))
            .toList();
    assertThat(options.stream().map(Row::term)).doesNotHaveDuplicates();
    page.append(SHARED_OPTIONS);
    table("### Shared options", "Options", options);
    shared.addAll(options);
  }

  /** Turns the usage into code, indented lists into tables, and keeps the paragraphs. */
  private void section(String heading, String help) {
    page.append('\n').append(heading).append('\n');
    for (String block : blocks(help)) {
      if (block.startsWith("Usage:")) {
        page.append("\n```text\n")
            .append(
                block
                    .replaceAll("(?m)^(Usage: | {7})", "")
                    .replaceAll("(.{80,}?) (?=\\[-)", "$1\n    "))
            .append("\n```\n");
      } else if (block.matches("Commands[ a-z]*:\n(?s).*")) {
        links(heading, block);
      } else if (block.contains(":\n  ")) {
        List<Row> own = rows(block).stream().filter(row -> !shared.contains(row)).toList();
        if (!own.isEmpty()) {
          table(heading, block.substring(0, block.indexOf(":\n")), own);
        }
      } else {
        page.append('\n').append(prose(block)).append('\n');
      }
    }
  }

  /** Lists commands without their summaries, with which their own sections begin. */
  private void links(String heading, String block) {
    String parent = heading.replaceFirst("#+ ", "").replace(' ', '-');
    List<String> links = new ArrayList<>();
    for (Row row : rows(block)) {
      assertThat(row.text()).as("the help of %s in %s", row.term(), heading).endsWith(".");
      links.add("[`%s`](#%s-%1$s)".formatted(row.term(), parent));
    }
    String title = block.substring(0, block.indexOf('\n'));
    page.append("\n**%s** %s\n".formatted(title, String.join(", ", links)));
  }

  private void table(String heading, String title, List<Row> rows) {
    page.append("\n| %s | Meaning |\n|---|---|\n".formatted(title));
    for (Row row : rows) {
      assertThat(row.text()).as("the help of %s in %s", row.term(), heading).endsWith(".");
      String term = "`" + row.term() + "`";
      page.append(
          "| %s | %s |\n"
              .formatted(term.replace("|", "\\|"), prose(row.text()).replace("|", "\\|")));
    }
  }

  private static List<String> blocks(String help) {
    return List.of(help.strip().split("\n\n+", -1));
  }

  /**
   * Returns the rows of the lists whose titles begin with a word, or no rows if the help has no
   * such list.
   */
  private static List<Row> list(String title, String help) {
    return blocks(help).stream()
        .filter(block -> block.matches(title + "[ a-z]*:\n(?s).*"))
        .flatMap(block -> rows(block).stream())
        .toList();
  }

  /** Returns the rows of a list. Deeper lines continue a row. */
  private static List<Row> rows(String block) {
    List<Row> rows = new ArrayList<>();
    for (String line : block.lines().skip(1).toList()) {
      if (line.startsWith(" ".repeat(7))) {
        Row last = rows.remove(rows.size() - 1);
        rows.add(new Row(last.term(), (last.text() + " " + line.strip()).strip()));
      } else {
        String[] parts = line.strip().split(" {2,}", 2);
        rows.add(new Row(parts[0], parts.length == 2 ? parts[1] : ""));
      }
    }
    return rows;
  }

  private static String prose(String text) {
    return CODE.matcher(text.replace(" The default is now: none", "")).replaceAll("`$0`");
  }

  private static String script(String name, String... command) throws Exception {
    List<String> line = new ArrayList<>(List.of(BIN.resolve(name).toString()));
    line.addAll(List.of(command));
    line.add("--help");
    Programs.Result help = Programs.run(line.toArray(String[]::new));
    assertThat(help.status()).as(help.output()).isZero();
    return help.output();
  }

  /** Returns what a program prints, with so wide a page that picocli breaks no address. */
  private static String printed(Executable program) throws Throwable {
    PrintStream before = System.out;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    System.setOut(new PrintStream(bytes, true, UTF_8));
    System.setProperty("picocli.usage.width", "1000");
    try {
      program.execute();
    } finally {
      System.clearProperty("picocli.usage.width");
      System.setOut(before);
    }
    return bytes.toString(UTF_8);
  }
}
