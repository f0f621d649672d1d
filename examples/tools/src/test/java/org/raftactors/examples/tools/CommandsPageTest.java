package org.raftactors.examples.tools;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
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
import org.raftactors.journal.internal.admin.JournalTool;

/**
 * Generates the list of all commands from what they print for {@code --help}. The page leaves the
 * options to that help, so this test also checks that the help explains each of them.
 */
class CommandsPageTest {

  private static final String BIN = "examples/bin/";
  private static final String TOOLS = "examples/tools/bin/";
  private static final String[] HELP = {"--help"};
  private static final Pattern CODE =
      Pattern.compile("(?<![\\w-])--[a-z][a-z-]*|\\b[A-Z]+(_[A-Z]+)+|\\bhttps?://\\S*[^\\s.,]");

  private static final String OPERATORS =
      """
      # Commands

      Add `--help` to any command or script for its options and details.

      ## raft-admin

      `raft-admin COMMAND [ARGUMENTS]` runs from the jars of your service, which must include `raft-cluster-admin`.
      [Deploying](deploying.md) shows how to start it. It asks the nodes in `--nodes` or `RAFT_NODES`, and `raft-admin --help` explains
      its other variables and how to write unusual keys. Begin with `nodes`, `partitions` and `explain`.

      The command `get` runs your state machine, as do `log-archive restore` and `check` unless it records. For that, start
      `AdminTool` from a program of your own, with `withGet` or `withApplications`.
      """;

  private static final String JOURNAL =
      """

      ## journal-admin

      For the [replicated journal](journal.md), run `org.raftactors.journal.JournalAdmin` with the class path, the configuration and
      the environment of your application. It takes its nodes from `RAFT_NODES`, and has these commands and all of the above except `get`.
      """;

  private static final String EXAMPLES =
      """

      ## Scripts of the examples

      These scripts are in `examples/bin`:

      - `wallet`, `billing`, `shop` and `kv-cluster` each start three nodes of an [example](../examples/README.md).
      - `demo` shows three nodes in one process replace their leader.
      - `kv-node` runs one node of the key-value service, `kv` is its client, and `kv-admin` is its `raft-admin`.

      These scripts are in `examples/tools/bin`:

      - `benchmark` measures speed on your machine, and `beside-etcd` compares it with that of etcd.
      - `chaos` tests real nodes under faults. It runs `chaos-node`, `chaos-billing-node`, `chaos-journal-node`, `chaos-warehouse-node` and `chaos-wallet-node` itself.

      The first five scripts build the project if necessary, unless `KV_BUILD=never`. The others end with status 1 without a build or
      Java 25. `JAVA_HOME` chooses Java, `JAVA_OPTS` passes options to it, and `KV_LOG_LEVEL` sets the level of the log.
      """;

  /** A row of a list in a help text, such as an option with its meaning. */
  private record Row(String term, String text) {}

  private final StringBuilder page = new StringBuilder();

  @Test
  void page_listsEveryCommand() throws Throwable {
    String overview = printed(() -> KvHelp.admin(""));
    assertThat(overview).as("commands without a group").doesNotContain("of this program:");
    List<Row> commands = list("Commands", overview);
    assertThat(commands).doesNotHaveDuplicates();
    page.append(OPERATORS);
    for (String block : blocks(overview)) {
      if (block.contains(":\n  ") && !block.startsWith("Usage:")) {
        String title = block.substring(0, block.indexOf(":\n"));
        page.append("\n### ").append(title).append('\n');
        print(title.startsWith("Commands") ? withSteps("", rows(block)) : rows(block));
      }
    }
    page.append(JOURNAL);
    List<Row> ofJournal = new ArrayList<>();
    for (Row command : list("Commands", journalAdmin("--help"))) {
      if (commands.stream().noneMatch(shared -> shared.term().equals(command.term()))) {
        assertExplained(journalAdmin(command.term(), "--help"));
        ofJournal.add(command);
      }
    }
    print(ofJournal);
    page.append(EXAMPLES);
    ReferencePage.check("commands.md", getClass(), page.toString());
  }

  @Test
  void everyScript_isListedAndExplainsItsOptions() throws Throwable {
    for (String name : List.of("wallet", "billing", "kv-cluster", "shop", "demo")) {
      assertExplained(script(BIN + name));
    }
    assertExplained(script(TOOLS + "beside-etcd"));
    assertExplained(script(".ci/run-test"));
    assertExplained(script(BIN + "shop", "bench"));
    assertExplained(printed(() -> KvNode.main(HELP)));
    assertExplained(printed(KvHelp::kv));
    assertExplained(printed(() -> Benchmark.main(HELP)));
    assertExplained(printed(() -> Chaos.main(HELP)));
    for (String folder : List.of(BIN, TOOLS)) {
      try (Stream<Path> files = Files.list(ReferencePage.project().resolve(folder))) {
        assertThat(files.filter(Files::isRegularFile))
            .allSatisfy(file -> assertThat(EXAMPLES).contains("`" + file.getFileName() + "`"));
      }
    }
  }

  /** Checks the help of each command and of its steps, and adds their names to its line. */
  private static List<Row> withSteps(String parent, List<Row> commands) throws Throwable {
    List<Row> all = new ArrayList<>();
    for (Row row : commands) {
      String command = (parent + " " + row.term()).strip();
      String help = printed(() -> KvHelp.admin(command));
      assertExplained(help);
      List<String> steps =
          withSteps(command, list("Commands", help)).stream().map(Row::term).toList();
      String more = steps.isEmpty() ? "" : " Its steps are `" + String.join("`, `", steps) + "`.";
      all.add(new Row(row.term(), row.text() + more));
    }
    return all;
  }

  private static void assertExplained(String help) {
    assertThat(help).contains("Usage:");
    blocks(help).stream()
        .filter(block -> !block.startsWith("Usage:") && block.contains(":\n  "))
        .flatMap(block -> rows(block).stream())
        .forEach(row -> assertThat(row.text()).as("%s in%n%s", row.term(), help).endsWith("."));
  }

  private static String journalAdmin(String... arguments) throws Throwable {
    return printed(
        () ->
            new JournalTool(ConfigFactory::empty, System.out, System.err).run(List.of(arguments)));
  }

  private void print(List<Row> rows) {
    page.append('\n');
    for (Row row : rows) {
      assertThat(row.text()).as("the help of %s", row.term()).endsWith(".");
      page.append("- `%s`: %s\n".formatted(row.term(), prose(row.text())));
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
    return CODE.matcher(text).replaceAll("`$0`");
  }

  private static String script(String name, String... command) throws Exception {
    List<String> line = new ArrayList<>(List.of(ReferencePage.project().resolve(name).toString()));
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
