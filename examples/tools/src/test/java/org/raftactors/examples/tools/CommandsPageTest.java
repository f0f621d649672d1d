package org.raftactors.examples.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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

/** Generates the reference of all commands from what they print for {@code --help}. */
class CommandsPageTest {

  private static final Path BIN = ReferencePage.project().resolve("examples/bin");
  private static final String[] HELP = {"--help"};
  private static final Pattern CODE =
      Pattern.compile("(?<![\\w-])--[a-z][a-z-]*|\\b[A-Z]+(_[A-Z]+)+|\\bhttps?://\\S*[^\\s.,]");

  private static final String INTRODUCTION =
      """
      # Commands

      This page lists every script in `examples/bin` with its options and exit statuses. The scripts print the same text
      when you add `--help`. If you are new here, first [run a cluster](start.md) with `kv-cluster`. Then read and write keys
      with `kv`, and look at the cluster with `kv-admin`.

      | Script | Use it to |
      |---|---|
      | [`kv-cluster`](#kv-cluster) | start three nodes of the example key-value service on one machine |
      | [`kv-node`](#kv-node) | run one node of that service |
      | [`kv`](#kv) | read and write keys |
      | [`kv-admin`](#kv-admin) | look at, change, back up and recover a cluster |
      | [`shop`](#shop) | start three processes of a shop that uses Pekko Persistence |
      | [`demo`](#demo) | watch three nodes in one process replace their leader |
      | [`benchmark`](#benchmark) | measure speed on your machine |
      | [`beside-etcd`](#beside-etcd) | compare the service's speed with that of etcd |
      | [`chaos`](#chaos) | test real nodes under faults |
      | [`chaos-node`](#chaos-node), [`chaos-journal-node`](#chaos-journal-node) | run a node for `chaos`, which does so itself |
      | [`simulate`](#simulate) | test the protocol in a simulation |

      `kv-cluster`, `shop` and `demo` build the project if necessary. The other scripts need a finished build, and end with status 1
      if the build or Java 17 is missing. The environment variable `JAVA_HOME` chooses the Java installation, `JAVA_OPTS` passes
      options to the JVM, and `KV_LOG_LEVEL` sets the level of the log. With `KV_BUILD=never`, no script builds anything.

      `kv-admin` is the library's command line for operators, set up for the example service. For your own service, run
      `java -cp 'lib/*' org.raftactors.admin.cli.AdminTool`, with the jars of your service in `lib`. That program calls itself
      `raft-admin` in its help and messages, but there is no script of that name. It has all commands of `kv-admin` except
      `get`, and takes its nodes from `RAFT_NODES` instead of `KV_NODES`.
      """;

  private final StringBuilder page = new StringBuilder(INTRODUCTION);

  @Test
  void page_showsTheHelpOfEveryScript() throws Throwable {
    section("## kv-cluster", script("kv-cluster"));
    section("## kv-node", printed(() -> KvNode.main(HELP)));
    section("## kv", printed(KvHelp::kv));
    admin("");
    section("## shop", script("shop"));
    section("### shop bench", script("shop", "bench"));
    section("## demo", script("demo"));
    section("## benchmark", printed(() -> Benchmark.main(HELP)));
    section("## beside-etcd", script("beside-etcd"));
    section("## chaos", printed(() -> Chaos.main(HELP)));
    section(
        "## chaos-node",
        "This script is `kv-node` with further HTTP routes, which only `chaos` uses. It has the"
            + " same options and exit statuses.");
    section(
        "## chaos-journal-node",
        "This script runs one member of the application of `chaos --workload journal`. Only `chaos`"
            + " starts it.");
    section("## simulate", printed(() -> Simulate.main(HELP)));
    try (Stream<Path> files = Files.list(BIN)) {
      assertThat(files.filter(Files::isExecutable))
          .allSatisfy(file -> assertThat(page).contains("\n## " + file.getFileName() + "\n"));
    }
    ReferencePage.check("commands.md", getClass(), page.toString());
  }

  private void admin(String command) throws Throwable {
    String help = printed(() -> KvHelp.admin(command));
    section((command.isEmpty() ? "## " : "### ") + ("kv-admin " + command).strip(), help);
    for (String block : help.split("\n\n", -1)) {
      if (block.startsWith("Commands:")) {
        for (String[] row : rows(block)) {
          admin((command + " " + row[0]).strip());
        }
      }
    }
  }

  /** Turns the usage into code, indented lists into tables, and keeps the paragraphs. */
  private void section(String heading, String help) {
    page.append('\n').append(heading).append('\n');
    for (String block : help.strip().split("\n\n+", -1)) {
      page.append('\n');
      if (block.startsWith("Usage:")) {
        page.append("```text\n")
            .append(
                block
                    .replaceAll("(?m)^(Usage: | {7})", "")
                    .replaceAll("(.{80,}?) (?=\\[-)", "$1\n    "))
            .append("\n```\n");
      } else if (block.contains(":\n  ")) {
        String title = block.substring(0, block.indexOf(":\n"));
        page.append("| %s | Meaning |\n|---|---|\n".formatted(title));
        for (String[] row : rows(block)) {
          assertThat(row[1]).as("the help of %s in %s", row[0], heading).endsWith(".");
          String link =
              "[`%s`](#%s-%1$s)"
                  .formatted(row[0], heading.replaceFirst("#+ ", "").replace(' ', '-'));
          String term = title.equals("Commands") ? link : "`" + row[0] + "`";
          page.append(
              "| %s | %s |\n"
                  .formatted(term.replace("|", "\\|"), prose(row[1]).replace("|", "\\|")));
        }
      } else {
        page.append(prose(block)).append('\n');
      }
    }
  }

  /** Returns the term and the text of each row of a list. Deeper lines continue a row. */
  private static List<String[]> rows(String block) {
    List<String[]> rows = new ArrayList<>();
    for (String line : block.lines().skip(1).toList()) {
      if (line.startsWith(" ".repeat(7))) {
        String[] last = rows.get(rows.size() - 1);
        last[1] = (last[1] + " " + line.strip()).strip();
      } else {
        String[] parts = line.strip().split(" {2,}", 2);
        rows.add(new String[] {parts[0], parts.length == 2 ? parts[1] : ""});
      }
    }
    return rows;
  }

  private static String prose(String text) {
    return CODE.matcher(text).replaceAll("`$0`");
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
