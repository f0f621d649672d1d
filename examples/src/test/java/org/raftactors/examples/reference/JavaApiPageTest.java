package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.released.ApiList;
import org.raftactors.examples.released.ApiList.Source;

/** Generates the page "Java API by task" from the list of the API and the Javadoc of its types. */
class JavaApiPageTest {

  /**
   * A section of the page.
   *
   * @param members names after {@code org.raftactors.}, separated by spaces. A name that ends with
   *     {@code *} stands for the types of its package that no section names.
   */
  private record Task(String title, String introduction, String members) {
    List<String> names() {
      return List.of(members.strip().split("\\s+"));
    }
  }

  private static final String ROOT = "org.raftactors.";

  private static final String INTRODUCTION =
      """
      # Java API by task

      This page helps you find the Java type for a task, and tells you which types you may rely on. The types on this page,
      with their public nested types, are the API. A program that uses them keeps compiling and working with later releases.
      Each name links to its source, and the Javadoc jars describe the same types.

      Every other public type is internal, and may change or disappear in any release. It is public only because another
      package of the library needs it, and either the type or its package carries Pekko's annotation `@InternalApi`. A method
      or constructor of an API type is internal as well if it carries this annotation, or if its signature names an internal type.
      """;

  private static final List<Task> TASKS =
      List.of(
          new Task(
              "Start a node",
              "[Build your first service](first-service.md) shows how these types work together.",
              """
              cluster.RaftNode cluster.RaftApplication cluster.Started cluster.NodeId
              cluster.NamedApplication cluster.NodeStartException cluster.JoinRefusal
              """),
          new Task(
              "Write a state machine",
              "See [state machines](state-machine.md) and [snapshots](snapshots.md).",
              """
              StateMachine StateMachineFactory ApplyContext SnapshotView SnapshotReader PartitionId
              KeySpace KeyRange FrozenMap ReplicaContext ResultStore
              StorageFailure KeyNotOwnedException
              """),
          new Task(
              "Keep a state on disk",
              "See [state on disk](state-on-disk.md) and [transfers between keys](transfers.md).",
              "state.* cluster.StalledPair"),
          new Task(
              "Encode commands and results",
              "A codec turns commands, queries and results into bytes and back.",
              "Codec Codecs CborCodec PlainCodecs ReadBack"),
          new Task(
              "Write and read",
              "See [requests](requests.md) and [reads](reads.md).",
              """
              cluster.RaftClient cluster.RaftRemote
              ProposalResult ReadResult ReadLevel Token Rejection RejectReason
              RejectCause UnknownReason ForeignTokenException cluster.KeysApartException
              cluster.UpgradeRequiredException
              """),
          new Task(
              "Send requests from actors and streams",
              "See [messages and flows](messages.md).",
              "cluster.RaftRequest cluster.RaftFlow cluster.ProposalFailedException"),
          new Task(
              "Apply a command exactly once",
              "See [sessions](sessions.md).",
              """
              cluster.RaftSession cluster.RequestId cluster.Ticket cluster.TicketOutcome
              cluster.RequestIdReusedException cluster.SessionExpiredException
              """),
          new Task(
              "Follow the log, and run work on a leader",
              "See [projections](projections.md), [streams](streams.md) and"
                  + " [leader work](leader-work.md).",
              """
              RaftStreams Committed LogEvent RangeChange LogStreamException LogCompactedException
              PartitionGoneException RangeChangedException TooManyReadersException
              cluster.RaftProjection cluster.OffsetStore cluster.ProjectionGapException
              cluster.RaftLeaders LeaderWork Leadership
              cluster.work.*
              """),
          new Task(
              "Test a service",
              "See [testing](testing.md).",
              """
              testkit.* cluster.testkit.* testkit.linearizability.* testkit.fuzz.*
              testkit.simulation.*
              """),
          new Task(
              "Manage the cluster, its nodes and its partitions",
              "See [nodes](nodes.md), [elastic partitions](elastic.md) and"
                  + " [placement](placement.md).",
              "cluster.RaftCluster cluster.ClusterPartitions cluster.*"),
          new Task(
              "Monitor a cluster",
              "See [monitoring](monitoring.md) and [the findings](explain.md).",
              """
              cluster.NodeStatus cluster.NodeHealth cluster.NodeProgress cluster.ClusterReadiness
              cluster.StorageStatus cluster.Explanation cluster.Finding PartitionStatus core.Role
              StartProgress Alarms metrics.* monitoring.*
              """),
          new Task(
              "Serve and secure the admin routes",
              "See [security](security.md).",
              "admin.http.* admin.auth.* admin.cli.* security.*"),
          new Task(
              "Back up and restore",
              "See [backups](backup.md).",
              """
              backup.* cluster.Restore cluster.RestoreRefusedException cluster.Standby
              cluster.StandbyStatus
              """),
          new Task(
              "Inspect and recover stopped nodes",
              "See [inspecting](inspecting.md) and [recovery](recovery.md).",
              "cluster.NodeData inspect.* cluster.recovery.*"),
          new Task(
              "Run partitions as plain actors",
              "A service that starts a node does not need these types. See [plain"
                  + " actors](plain-actors.md).",
              """
              cluster.RaftGroup cluster.RocksDbLogs RaftPartition ReplicaSpec * core.* core.log.*
              core.membership.*
              """),
          new Task(
              "Keep snapshots in a store of your own",
              "The setting `raft-actors.partition.snapshot-store` names the factory of the store.",
              "snapshot.*"),
          new Task(
              "Use the replicated journal for Pekko Persistence",
              "See [the journal](journal.md), [its queries](journal-queries.md) and [the"
                  + " lease](lease.md).",
              """
              journal.RaftPersistence journal.* journal.query.javadsl.* journal.query.scaladsl.*
              """),
          new Task(
              "Use the Pekko Persistence plugin",
              "See [the plugin](persistence-plugin.md).",
              """
              persistence.rocksdb.* persistence.rocksdb.journal.* persistence.rocksdb.snapshot.*
              persistence.rocksdb.query.* persistence.rocksdb.query.javadsl.*
              persistence.rocksdb.query.scaladsl.*
              """),
          new Task(
              "Messages between nodes",
              "Nodes send these messages to replicas, and a program has no use for them. They"
                  + " remain in the API because a release contains them.",
              """
              ProposeHosted HostedResult Reshape ReshapeResult WakeUp WrongGeneration core.hosted.*
              """));

  /** The Javadoc of the top-level type, which alone begins in the first column. */
  private static final Pattern COMMENT = Pattern.compile("(?ms)^/\\*\\*(.*?)\\*/");

  private static final Pattern INLINE_TAG = Pattern.compile("\\{@(code|link|linkplain) ([^}]*)}");

  @Test
  void page_listsEveryTypeOfTheApi() throws IOException {
    List<Source> types = ApiList.types();
    List<String> named = TASKS.stream().flatMap(task -> task.names().stream()).toList();
    List<Source> listed = new ArrayList<>();
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Task task : TASKS) {
      page.append("\n## " + task.title() + "\n\n" + task.introduction() + "\n\n");
      page.append("| Type | Package | Description |\n|---|---|---|\n");
      for (String member : task.names()) {
        for (Source type : types) {
          if (member.equals(memberFor(type, named))) {
            listed.add(type);
            page.append(row(type));
          }
        }
      }
    }
    assertThat(listed).as("types that belong to a task").containsExactlyInAnyOrderElementsOf(types);
    ReferencePage.check("java-api.md", JavaApiPageTest.class, page.toString());
  }

  private static String memberFor(Source type, List<String> named) {
    String name = type.name().substring(ROOT.length());
    return named.contains(name) ? name : name.replaceFirst("\\w+$", "*");
  }

  private static String row(Source type) {
    String file = type.file().toString().replace('\\', '/');
    return "| [`%s`](../%s) | `%s` | %s |\n"
        .formatted(type.simpleName(), file, type.packageName(), firstSentence(type));
  }

  private static String firstSentence(Source type) {
    Matcher comment = COMMENT.matcher(type.text());
    assertThat(comment.find()).as("%s has Javadoc", type.name()).isTrue();
    String text = comment.group(1).replaceAll("\\s*\n \\*?\\s*", " ").strip();
    String sentence = text.split("(?<=\\.) |\\s*<p>|\\s*<pre>|\\s*<ul>| @", 2)[0].strip();
    return INLINE_TAG
        .matcher(sentence)
        .replaceAll(tag -> Matcher.quoteReplacement(markdown(tag.group(1), tag.group(2))))
        .replaceAll("</?(b|i|em)>", "")
        .replace("|", "\\|");
  }

  private static String markdown(String tag, String text) {
    if (tag.equals("code")) {
      return "`" + text + "`";
    }
    String[] targetAndLabel = text.split("(?<!,) ", 2);
    return targetAndLabel.length == 2
        ? targetAndLabel[1]
        : "`" + text.replaceFirst("^([a-z]+\\.)+|^#", "").replace('#', '.') + "`";
  }
}
