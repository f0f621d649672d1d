package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the reference of findings from the codes of {@code explain} and their Javadoc. */
class FindingsPageTest {

  private static final String PAGE =
      """
      # Findings of explain

      The command `raft-admin explain` asks all nodes for their state, and reports each problem as a *finding*. Use this page to
      look up the code of a finding, or a field of the JSON answer. [Troubleshooting](monitoring.md#troubleshooting) shows how to run the
      command and what to do next. The list of findings is generated from the source code.

      ## Findings

      A code keeps its meaning in later releases, so programs may rely on it. Later releases may add codes, and may change the
      texts of findings. Findings of the same severity are reported in the order of this table, which puts causes before their
      consequences.

      | Code | Meaning |
      |---|---|
      %s
      Other pages explain the background of [`tables-full`](without-recording.md#bounds),
      [`replica-failed`](monitoring.md#a-replica-has-failed), [`timers-unreadable`](state-machine.md#deploying-changes),
      [`doubtful-log-end`](disks.md#after-a-power-cut) and [`placement-waits`](scaling.md#placing-replicas-and-leaders).

      ## JSON

      `raft-admin explain --json` and the [HTTP routes](http-routes.md) of `explain` answer with these fields. A value that is not
      known is left out.

      | Field | Content |
      |---|---|
      | `node`, `time`, `summary` | The node that asked the other nodes, the time on its clock, and the first line of the text answer. |
      | `cluster` | The id of that node's cluster. |
      | `findings` | The findings, the most urgent first. Each has `code`, `severity`, `node`, `partitions`, `text`, `remedy` and `figures`. Of equal findings of several replicas, the first lists the other nodes in `alsoOn`, and the others have `repeated`. |
      | `nodes` | The nodes. Each has `id`, `address`, `state`, `condition`, `ready`, `appVersion`, `drained`, `replicas`, `leaders`, `syncMicros` and `freeBytes`. |
      | `partitions` | The partitions. Each has `id`, `leader`, `term`, `commitIndex`, `bytes`, `move` and `replicas`. A replica has `node`, `role` and its `lag` in entries. If you ask about one partition, its replicas also have their terms and indexes. |
      | `load` | Up to 30 periods of ten seconds, the newest first. Each has the `requestsPerSecond`, `failuresPerSecond` and `p99Micros` of the clients on the nodes that answered. |
      | `events` | The last 100 events. Each has `time`, `node`, `partition`, `kind` and `text`. |
      | `otherViews` | The `node`, `summary` and `findings` of each node that the first node does not reach. Only the command adds this field. |
      """;

  @Test
  void page_explainsEveryCode() throws Exception {
    String source = Files.readString(Sources.only("explain/Code\\.java"));
    StringBuilder rows = new StringBuilder();
    for (Object code : Sources.type("explain/Code").getEnumConstants()) {
      Matcher comment = Pattern.compile("/\\*\\*([^/]*)\\*/\\s*" + code + "[,;]").matcher(source);
      assertThat(comment.find()).as("%s has Javadoc", code).isTrue();
      rows.append(
          "| `%s` | %s |\n"
              .formatted(
                  code.toString().toLowerCase(Locale.ROOT).replace('_', '-'),
                  comment
                      .group(1)
                      .replaceAll("\\s*\n\\s*\\*?\\s*", " ")
                      .replaceAll("\\{@code ([^}]*)}", "`$1`")
                      .strip()));
    }
    ReferencePage.check("explain.md", getClass(), PAGE.formatted(rows));
  }
}
