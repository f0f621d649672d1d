package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the reference of limits and exit codes from constants, defaults and the commands. */
class LimitsPageTest {

  /**
   * Stands for a value: {@code {Class#CONSTANT}} for a number or duration, {@code {Class#CONSTANT
   * bytes}} for a size, and {@code {setting}} for a default.
   */
  private static final Pattern VALUE = Pattern.compile("\\{([^}#]+)(?:#(\\w+)( bytes)?)?}");

  private static final String PAGE =
      """
      # Limits and exit codes

      Where a line names a setting, it gives the default, which you can [change](configuration.md). The other limits are fixed.

      ## Commands and results

      - A command or query has up to {raft-actors.partition.max-entry-bytes} (`max-entry-bytes`, at most {PayloadLimit#MAX_BYTES bytes}). A larger one is rejected with `TOO_LARGE`.
      - A result has up to {PayloadLimit#MAX_BYTES bytes}. Beyond that, a write gets `RESULT_LOST`, and a read gets `answer-too-large`.
      - Within one process, a result may instead have a sixteenth of the heap. `Propose.of` and `Read.of` throw beyond the same limit.
      - A recorded request makes up to {recording/Changes#MAX_CHANGES} changes, of {recording/Changes#MAX_BYTES bytes} with its results. Beyond that, it gets `command-failed`.
      - A message has up to {post/Letter#MAX_WEIGHT bytes} with both keys. Beyond that, its sender gets `message-too-large`.
      - `Rows.call` throws beyond a request of {NewCalls#MAX_REQUEST_BYTES bytes} or a key of {NewCalls#LONGEST_KEY} characters. An outcome that exceeds a message fails the attempt.
      - A partition holds {NewCalls#MAX_PENDING} pending calls of a kind. Callers then get `call-backlog-full`, but messages and scheduled commands may still call.
      - A new value nests up to {raft-actors.codecs.max-depth} levels (`max-depth`, 64 in the starter).
      - A key has up to {raft-actors.codecs.max-key-bytes} (`max-key-bytes`, 256 bytes in the starter). A longer one gets `key-too-long`.
      - `put` throws if the key or the row's name exceeds {state/Rows#MAX_KEY_BYTES bytes}.
      - A command's type name has up to {once/Command#MAX_TYPE_BYTES} bytes.
      - A write to the store has up to {raft-actors.persistence.rocksdb.store.max-queued-bytes} (`max-queued-bytes`).
      - A deadline is shortened to {RaftClient#LONGEST}, and `readWhen` throws beyond {WaitingReads#LONGEST}.

      ## Requests in progress

      Beyond these limits, requests are rejected with `OVERLOADED`.

      - A client has {raft-actors.node.client.max-in-flight} requests in flight (`max-in-flight`), within four fifths of its share of the heap (`max-in-flight-bytes`).
      - A replica rejects a write or a read that would wait in its queue for more than {raft-actors.partition.max-queue-time} (`max-queue-time`).
      - A partition holds {raft-actors.partition.max-uncommitted-bytes} of uncommitted writes (`max-uncommitted-bytes`), and {raft-actors.partition.max-apply-backlog-bytes} of unapplied entries (`max-apply-backlog-bytes`).
      - A replica holds {raft-actors.partition.max-pending-reads} reads (`max-pending-reads`).

      ## The heap

      The library divides `raft-actors.heap.memory`, by default three quarters of the heap, into [shares](SHARES) for its queues, tables and
      caches. The metric `raft_heap_share_bytes` gives their sizes. If the shares for outgoing results are full, a plain write can get `RESULT_LOST`.

      The rest of the heap must hold your own objects, the connections, the clients of further applications, and the buffers with a fixed
      size: `max-queued-bytes`, each link's `max-pending-bytes`, and the journal's `buffer-size`. It also holds what you add to
      `max-uncommitted-bytes` and `max-apply-backlog-bytes`.

      ## Sessions, request ids, tickets and timers

      A partition rejects new ones with `OVERLOADED` beyond these numbers, or when a node has used up `raft-actors.tables.memory`. It still answers retries.

      - It holds {ExactlyOnceTable#MAX_IDS} ids of timer calls and of requests without recording.
      - It holds {ExactlyOnceTable#MAX_TICKETS} tickets and {ExactlyOnceTable#MAX_TIMERS} timers, and {ExactlyOnceTable#MAX_DEFERRED_BYTES bytes} of commands for each of the two. A ticket lives for up to {ExactlyOnceRequests#LONGEST_TICKET}.
      - It holds {ExactlyOnceTable#MAX_LANES} sessions. Each has {ExactlyOnceTable#WINDOW} commands in flight, and further ones wait in the client.

      Beyond {ExactlyOnceTable#MAX_CLOSED_LANES} records of sessions from before a split or merge, those nearest to expiry are dropped, and their open commands become `Unknown`.
      Beyond {raft-actors.partition.kept-results-bytes} of results (`kept-results-bytes`), large and old ones are dropped, and a retry gets `RESULT_LOST`.

      ## Nodes and partitions

      - A cluster can ever have {NodeRules#MOST_NODES} nodes, including those that have left.
      - It has up to {PartitionRules#MOST_PARTITIONS} partitions ({SystemMachine#MOST_INITIAL_PARTITIONS} at its creation), and a replication factor of up to {SettingRules#HIGHEST_FACTOR}.
      - A host name or zone has up to {NodeRules#LONGEST_TEXT} characters, and a partition's name {PartitionRules#LONGEST_NAME}.
      - A partition that is merged away has up to {raft-actors.reshaping.merge-max-bytes} (`merge-max-bytes`).
      - Leaders reject writes with less than {raft-actors.persistence.rocksdb.store.min-free-disk} of free disk (`min-free-disk`).
      - A node runs up to 20 [views](views.md), each of 512 MiB, in which one row may take 512 KiB.
      - A replica serves {raft-actors.partition.log-readers} streams (`log-readers`) and half as many projections, and keeps {raft-actors.partition.log-kept-for-readers-bytes} of log for them (`log-kept-for-readers-bytes`).

      ## Connections between nodes

      A node accepts {RemotingConnections#MAX_ESTABLISHED} connections of remoting, and at most 4 for each MiB of heap. Each other node or client opens up to three.
      It accepts 1,024 links, and at most one for each 2 MiB. Each other node opens up to two, and each client one.
      Clients get at most a quarter of the links, and further clients use only remoting.
      [`RemotingConnections`](CONNECTIONS) has the limits of new connections and frames, and says what happens beyond them.

      ## The server for callers

      `WebServer` accepts a first line of 4 KiB, {http/Connections#MOST_HEADERS} headers of 16 KiB in all, and a body of {http/Connections#MOST_BODY_BYTES bytes}. It keeps up to 10,000
      connections, and fewer with a small heap. Its Javadoc has all limits, and a `WebPolicy` changes them.

      ## The server for operators

      It keeps {AdminPort#MAX_CONNECTIONS} connections, and at most one for each {AdminPort#HEAP_PER_CONNECTION bytes} of heap. A request has up to {AdminPort#MAX_HEAD_BYTES bytes} and 100 headers, with 8 KiB for
      its target and for each header. The headers must arrive within {AdminPort#HEAD_SECONDS} s, and a connection ends after {AdminPort#IDLE_SECONDS} s without traffic.

      ## The key-value service

      A key has up to {kv.max-key-bytes}, and a value 2 MiB, but above 1 MiB at most a 24th of the heap. Its
      [`application.conf`](../examples/src/main/resources/application.conf) has the other limits.

      ## Exit codes of a node

      These apply with `raft-node.conf` or `raft-guest.conf`. The node ends the process itself, unless the application does so first or starts another node.

      | Code | Meaning | Restart? |
      |---|---|---|
      | 0, 143 | A signal has stopped the node in an orderly way. | No. |
      | 1 | An exception has ended `main`, for example because remoting cannot listen. | Yes. |
      | PASSING | The cause may pass: a locked store, an I/O error, or an HTTP port in use. Or the node was downed, or is in another Pekko cluster. | Yes. |
      | {REASONS."org.raftactors.cluster.RaftNode$Refused".exit-code} | A setting, the directory or its data is unusable. Or the node has left, or a recovery has declared it lost. | First resolve the cause, which the log names. |

      A client with `raft-remote.conf` ends with {REASONS."org.raftactors.cluster.RaftRemote$OtherCluster".exit-code} if another cluster has replaced its cluster, or most nodes that it knows have quarantined it. Restart it.
      [Commands](commands.md#exit-status) has the codes of `raft-admin`.
      """
          .replace("REASONS", "pekko.coordinated-shutdown.reason-overrides");

  @Test
  void page_showsTheValuesOfTheCode() throws Exception {
    Config defaults =
        ConfigFactory.parseFile(Sources.only("resources/application\\.conf").toFile())
            .withoutPath("raft-actors")
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    StringBuilder page = new StringBuilder();
    Matcher value =
        VALUE.matcher(
            PAGE.replace("PASSING", passing(defaults))
                .replace("SHARES", ReferencePage.linkTo(Sources.only("HeapUse\\.java")))
                .replace(
                    "CONNECTIONS)",
                    ReferencePage.linkTo(Sources.only("RemotingConnections\\.java")) + ")"));
    while (value.find()) {
      String text =
          value.group(2) == null
              ? setting(defaults.getString(value.group(1)))
              : constant(value.group(1), value.group(2), value.group(3) != null);
      value.appendReplacement(page, text);
    }
    ReferencePage.check("limits.md", getClass(), value.appendTail(page).toString());
  }

  /** Returns the exit code that all passing causes share. */
  private static String passing(Config defaults) {
    Config reasons = defaults.getConfig("pekko.coordinated-shutdown.reason-overrides");
    List<String> codes =
        Stream.of(
                "org.raftactors.cluster.RaftNode$NotStarted",
                "org.raftactors.cluster.RaftNode$OtherCluster",
                "org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$")
            .map(reason -> reasons.getString('"' + reason + "\".exit-code"))
            .distinct()
            .toList();
    assertThat(codes).hasSize(1);
    return codes.getFirst();
  }

  private static String setting(String text) {
    return text.matches("\\d+")
        ? number(Long.parseLong(text))
        : text.replaceFirst("(\\d)([a-z])", "$1 $2");
  }

  private static String constant(String type, String name, boolean isSize) throws Exception {
    Field field = Sources.type(type).getDeclaredField(name);
    field.setAccessible(true);
    if (field.get(null) instanceof Duration time) {
      assertThat(time).as(name).isEqualTo(Duration.ofDays(time.toDays()));
      return time.toDays() + (time.toDays() == 1 ? " day" : " days");
    }
    long value = field.getLong(null);
    if (!isSize) {
      return number(value);
    }
    assertThat(value % 1024).as(name).isZero();
    return value % (1 << 20) == 0 ? (value >> 20) + " MiB" : (value >> 10) + " KiB";
  }

  private static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }
}
