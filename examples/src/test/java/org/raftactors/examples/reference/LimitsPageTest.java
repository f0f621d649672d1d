package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;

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

      Use this page to find out how large or how numerous something may be, what happens beyond that limit, and what the exit
      code of a process means. The page is generated from the constants and defaults in the source code. If a row names a
      setting, it gives the default, which you can change in the [configuration](configuration.md). The other limits are fixed.

      ## The heap

      The library divides `raft-actors.heap.memory`, by default three quarters of the heap, into these shares. The table gives
      MiB. Data in transit may borrow three quarters of what `tables` leaves unused, up to the sizes in brackets. If you raise the
      setting of one share, the others except `tables` shrink, but at most to half.

      | Share | What it holds | Heap of 256 MiB | Heap of 1 GiB | Largest default |
      |---|---|---|---|---|
      SHARES

      One command or result always has room, and so has one batch in each partition. Kept results can take twice their share,
      and a follower with a slow disk can exceed `backlog` by `max-inflight-bytes` for each partition.
      The rest of the heap must hold your own objects, the connections, the clients of further applications, and the buffers with a fixed setting: the store's
      `max-queued-bytes`, each link's `max-pending-bytes`, and the journal's `buffer-size`. It also holds what you add to
      the defaults of `max-uncommitted-bytes` and `max-apply-backlog-bytes`.

      ## Commands and results

      | What | Limit | Beyond the limit |
      |---|---|---|
      | Size of a command or query | {raft-actors.partition.max-entry-bytes} (`max-entry-bytes`), which can be raised to {PayloadLimit#MAX_BYTES bytes} | The request is rejected with `TOO_LARGE`. |
      | Size of a result that goes to another node | {PayloadLimit#MAX_BYTES bytes} | A write gets `RESULT_LOST`, and a read gets `answer-too-large`. |
      | Size of a result that stays in its process, and of a value in `Propose` or `Read` | a sixteenth of the heap, but at least {PayloadLimit#MAX_BYTES bytes} | A write gets `RESULT_LOST`, a read gets `answer-too-large`, and `Propose.of` and `Read.of` throw. |
      | Large results on their way to other nodes | the [share](#the-heap) `large_results`; reads may use a quarter of that | A write gets `RESULT_LOST`, and a read is retried. |
      | Results that fit a frame and wait for the network | the share `queued_results`, and half of it for each receiving process | A plain write gets `RESULT_LOST`, and a request with an id or in a session is retried. |
      | Changes that one recorded request makes | {recording/Changes#MAX_CHANGES}, and {recording/Changes#MAX_BYTES bytes} together with its results | The request is rejected as `command-failed`. |
      | Size of a message between keys, with both keys | {post/Letter#MAX_WEIGHT bytes} | The sending command is rejected as `message-too-large`. |
      | Request of a call, and the key that calls | {NewCalls#MAX_REQUEST_BYTES bytes}, and {NewCalls#LONGEST_KEY} characters | `Rows.call` throws. |
      | Outcome of a call, as a message | {post/Letter#MAX_WEIGHT bytes} | The attempt fails, and is repeated. |
      | Pending calls of one kind in a partition | {NewCalls#MAX_PENDING} | A caller's command is rejected as `call-backlog-full`. Messages and scheduled commands may still call. |
      | Levels of nested objects and collections in a new value of `CborCodec` | {raft-actors.codecs.max-depth} (`max-depth`), which the starter lowers to 64 | The client refuses a command or query. A row, message or result fails its command. |
      | Key of a command, and target of a message | {raft-actors.codecs.max-key-bytes} of UTF-8 (`max-key-bytes`), which the starter lowers to 256 bytes | A command is rejected as `key-too-long`. A message fails the sending command. |
      | Key that has rows, and name of a row | {state/Rows#MAX_KEY_BYTES bytes} | `put` throws. |
      | Size of one write to the store | {raft-actors.persistence.rocksdb.store.max-queued-bytes} (`max-queued-bytes`) | The store fails the write with `TOO_LARGE`. |
      | Type name of a command | {once/Command#MAX_TYPE_BYTES} bytes of UTF-8 | The name is refused. |
      | Deadline of a request | {RaftClient#LONGEST} | The deadline is shortened to the limit. |
      | Time of a [waiting read](requests.md#waiting-for-a-state) | {WaitingReads#LONGEST} | `readWhen` throws. |
      | Waiting reads of a process | four fifths of the share `waits` | A further wait is rejected as `too-many-waits`. Replicas watch keys in up to half of the share, and then their clients poll. |

      The library's codecs stop encoding soon after a value has exceeded its size. Your own codec is measured only when it
      returns. A deep value is encoded, checked and decoded on a thread with a large stack, so a new JVM can read it, too.

      Set `max-depth` and `max-key-bytes`, which are in `raft-actors.codecs`, in nodes and clients. `MachineTestKit` takes them from
      your `application.conf`. For rows, messages and results they need `StateStore.recording`. You can lower them at any time, because
      stored values and keys stay readable. But a command is then refused if it has a longer key, or writes a deeper row again.

      ## Requests in progress

      Beyond each of these limits, requests are rejected with `OVERLOADED`. [Overload](requests.md#overload-and-large-commands) explains what to do then.

      | What | Limit | Setting |
      |---|---|---|
      | Requests of one client | {raft-actors.node.client.max-in-flight} | `max-in-flight` |
      | Bytes of these requests | four fifths of the [share](#the-heap) `client` | `max-in-flight-bytes` |
      | Expected waiting time of a write at its leader, and of a read behind other queries | {raft-actors.partition.max-queue-time} | `max-queue-time` |
      | Writes of a partition that are not committed | {raft-actors.partition.max-uncommitted-bytes} | `max-uncommitted-bytes` |
      | Committed entries of a partition that are not applied | {raft-actors.partition.max-apply-backlog-bytes} | `max-apply-backlog-bytes` |
      | Waiting reads of a replica | {raft-actors.partition.max-pending-reads} | `max-pending-reads` |

      ## Sessions, request ids, tickets and timers

      These limits apply to each partition, unless the row says otherwise. [Bounds](without-recording.md#bounds) explains them.

      | What | Limit | Beyond the limit |
      |---|---|---|
      | Sessions | {ExactlyOnceTable#MAX_LANES} | A new session is rejected with `OVERLOADED`. |
      | Records of sessions from before a split or merge | {ExactlyOnceTable#MAX_CLOSED_LANES} | The records nearest to expiry are dropped, and their open commands become `Unknown`. |
      | Commands of one session in flight | {ExactlyOnceTable#WINDOW} | Further commands wait in the client. |
      | Calls for timers, and request ids without recording | {ExactlyOnceTable#MAX_IDS} | A new id is rejected with `OVERLOADED`. |
      | Tickets that are open or have a kept outcome | {ExactlyOnceTable#MAX_TICKETS}, and {ExactlyOnceTable#MAX_DEFERRED_BYTES bytes} of commands | A new ticket is rejected with `OVERLOADED`. |
      | Pending timers | {ExactlyOnceTable#MAX_TIMERS}, and {ExactlyOnceTable#MAX_DEFERRED_BYTES bytes} of commands | A new timer is rejected with `OVERLOADED`. |
      | Heap for all of these on one node | the [share](#the-heap) `tables` (`raft-actors.tables.memory`) | New requests are rejected, and retries are still answered. |
      | Results that are kept for retries | {raft-actors.partition.kept-results-bytes} (`kept-results-bytes`), and the share `kept_results` on one node (`raft-actors.kept-results.memory`) | Large and old results are dropped, and a retry gets `Unknown(RESULT_LOST)`. |
      | Time to live of a ticket | {ExactlyOnceRequests#LONGEST_TICKET} | The call is refused. |

      ## Streams

      | What | Limit |
      |---|---|
      | Readers of one replica's log | {raft-actors.partition.log-readers} (`log-readers`) for streams, and as many for projections, which use two each |
      | Log that is kept for lagging readers | {raft-actors.partition.log-kept-for-readers-bytes} (`log-kept-for-readers-bytes`) |

      ## Nodes and partitions

      | What | Limit |
      |---|---|
      | Nodes that a cluster has ever had, including those that have left | {NodeRules#MOST_NODES} |
      | Host name or zone of a node | {NodeRules#LONGEST_TEXT} characters |
      | Partitions of a new cluster | {SystemMachine#MOST_INITIAL_PARTITIONS} |
      | Partitions at one time | {PartitionRules#MOST_PARTITIONS} |
      | Name of a partition | {PartitionRules#LONGEST_NAME} characters |
      | Replication factor | {SettingRules#HIGHEST_FACTOR} |
      | Size of a partition that is merged into another partition | {raft-actors.reshaping.merge-max-bytes} (`merge-max-bytes`) |
      | Partitions up to which every replica has its own [metrics](metrics.md) | {ReplicaMeters#ALL_METERED} |
      | Free disk space below which leaders reject writes with `NO_SPACE` | {raft-actors.persistence.rocksdb.store.min-free-disk} (`min-free-disk`) |

      These are the limits that the code enforces. [Speed](speed.md) says what was measured.

      ## Connections between nodes

      A connection is *new* until it has sent its first message. The comment of [`RemotingConnections`](../raft-cluster-bridge/src/main/java/org/raftactors/cluster/internal/node/RemotingConnections.java) explains
      what happens at each limit. Each other node, and each [client without a replica](embedding.md#limits), opens up to three
      connections of remoting. Each other node also opens up to two links, for its replicas and for its clients.
      A [guest](embedding.md#what-the-library-changes-in-your-actor-system) limits only the new connections of remoting, and the length of a frame.

      | What | Pekko's remoting | Replication links |
      |---|---|---|
      | New connections | {RemotingConnections#MAX_NEW}, and at most 2 for each MiB of heap | {LinkLoop#MAX_GUESTS} |
      | Time for a new connection | {pekko.remote.artery.advanced.handshake-timeout} (`handshake-timeout`) | 5 s |
      | Time until a connection from a vanished machine is closed | about 2 minutes | 90 s |
      | Other incoming connections | {RemotingConnections#MAX_ESTABLISHED}, and at most 4 for each MiB of heap | 1,024, and at most 1 for each 2 MiB of heap |
      | Length of a frame | {RemotingGate#LEAST_FRAME_LIMIT bytes}, or the largest frame size that is configured for remoting | {LinkSettings#LEAST_FRAME_LIMIT bytes}, or remoting's `maximum-frame-size` if that is larger |
      | Unfinished frames of all connections | the [share](#the-heap) `remoting_frames`, but at least 8 MiB and four frames of the largest configured size | the share `link_frames`, but at least one frame |

      ## The server for callers

      This is the `WebServer` of `raft-cluster-http`. Idle connections and half-sent requests take no [place of a request](requests.md#callers-over-http). A 503 closes its connection.
      A `WebPolicy` can change the sizes, the number of connections and the time for a body.
      When the server's one thread is fully busy, it prefers open connections, so in an extreme overload some new connections time out instead of getting 503.

      | What | Limit | Beyond the limit |
      |---|---|---|
      | First line of a request | 4 KiB | 414 |
      | Headers | {http/Connections#MOST_HEADERS} fields and 16 KiB | 431 |
      | Body | {http/Connections#MOST_BODY_BYTES bytes} | 413 |
      | Connections | 10,000, one for each 128 KiB of heap or 384 KiB with TLS, and half of the file descriptors | The connection that has waited longest for a request is closed. |
      | Time until the headers of the next request are complete | {http/Connections#IDLE_SECONDS} s | The connection is closed. |
      | Time for a body | 60 s | 400 |
      | Unfinished requests and unread replies | an eighth of the heap | The connections with the oldest of them are closed. |
      | Requests under way | another eighth | Large requests get 503. |
      | Time for requests under way at a stop | 8 s | 504 |

      ## The server for operators

      | What | Limit | Beyond the limit |
      |---|---|---|
      | Connections | {AdminPort#MAX_CONNECTIONS}, and one for each {AdminPort#HEAP_PER_CONNECTION bytes} of heap | The connection that has waited longest for a request is closed. |
      | Request target, and each of at most 100 headers | 8 KiB | The request is refused. |
      | Size of a request | {AdminPort#MAX_HEAD_BYTES bytes} | The connection is closed. |
      | Time for a request's headers, including the TLS handshake | {AdminPort#HEAD_SECONDS} s | The connection is closed. |
      | Time without traffic | {AdminPort#IDLE_SECONDS} s | The connection is closed. |

      ## The key-value service

      The service uses the `WebServer` of `raft-cluster-http`, with these limits.

      | What | Limit | Beyond the limit |
      |---|---|---|
      | Key | {kv.max-key-bytes} of UTF-8 (`kv.max-key-bytes`) | 413 |
      | Value, or both values of a compare-and-set together | 2 MiB (`kv.max-value-bytes`), and above 1 MiB a 24th of the heap | 413 |
      | Request target | 8 KiB (`max-uri-length`) | 413 |
      | Headers | {http/Connections#MOST_HEADERS} fields and {KvPolicy#MAX_HEADERS_BYTES bytes} | 431 |
      | `Idempotency-Key` | {kv/IdempotencyKey#MAX_LENGTH} characters | 400 |
      | Body of `add` | {AddRequest#MAX_BYTES bytes} | 413 |
      | Connections | {pekko.http.server.max-connections} (`max-connections`), one for each {KvPolicy#HEAP_PER_CONNECTION bytes} of heap or 384 KiB with TLS, and half of the file descriptors | The connection that has waited longest for a request is closed. |
      | Time for each MiB of a body | {kv.body-timeout} (`kv.body-timeout`) | 400 |
      | Time for an answer | {kv.request-timeout} (`kv.request-timeout`) | 504 for a write, and 503 for a read |

      ## Exit codes of a node

      These codes apply to a service that includes `raft-node.conf` or `raft-guest.conf`. `kv-node --help` lists the codes of that example.

      | Code | Meaning | What a supervisor should do |
      |---|---|---|
      | 0, 143 | A signal has stopped the node in an orderly way. | Nothing. |
      | 1 | An exception has ended `main`. For example, remoting cannot listen, because the port is in use or the host name does not belong to this machine. | Restart the node. |
      | {REASONS."org.raftactors.cluster.RaftNode$NotStarted".exit-code} | The start failed for a cause that may pass, such as a store that is still locked, an I/O error, or a port for callers or operators that is in use. | Restart the node. |
      | {REASONS."org.apache.pekko.actor.CoordinatedShutdown$ClusterDowningReason$".exit-code} | The node was downed in the Pekko cluster. | Restart the node. |
      | {REASONS."org.raftactors.cluster.RaftNode$OtherCluster".exit-code} | The node is in another Pekko cluster than the other nodes. | Restart the node. |
      | {REASONS."org.raftactors.cluster.RaftNode$Refused".exit-code} | The node has a wrong setting, an unusable directory, damaged data, data of an unknown format or another node's data. Or the node has left the cluster, or a [recovery](restore.md#recovery-from-the-loss-of-a-majority) has declared it lost. | Do not restart the node before you have resolved the cause, which the log names. |

      The node ends the process itself, unless the application does so first or starts another node. A test that expects a node
      to be refused must switch `exit-jvm` off for `RaftNode$Refused` in `pekko.coordinated-shutdown.reason-overrides`.

      A [client without a replica](embedding.md#after-a-restore-or-a-recovery) that includes `raft-remote.conf` ends with
      {REASONS."org.raftactors.cluster.RaftRemote$OtherCluster".exit-code} if another cluster has replaced its cluster. Restart it.

      ## Exit codes of the commands

      [Commands](commands.md#raft-admin) gives the exit codes of `raft-admin`.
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
    Matcher value = VALUE.matcher(PAGE.replace("SHARES\n", shares()));
    while (value.find()) {
      String text =
          value.group(2) == null
              ? setting(defaults.getString(value.group(1)))
              : constant(value.group(1), value.group(2), value.group(3) != null);
      value.appendReplacement(page, text);
    }
    ReferencePage.check("limits.md", getClass(), value.appendTail(page).toString());
  }

  private static String shares() {
    StringBuilder rows = new StringBuilder();
    for (HeapUse use : HeapUse.values()) {
      String most = share(use, 1L << 40);
      rows.append(
          "| `%s` | %s | %s | %s | %s |\n"
              .formatted(
                  use.name().toLowerCase(Locale.ROOT),
                  contents(use),
                  share(use, 256 << 20),
                  share(use, 1 << 30),
                  most.equals(share(use, 1L << 41)) ? most : ""));
    }
    return rows.toString();
  }

  private static String share(HeapUse use, long heap) {
    HeapShare share = new MemoryPlan(ConfigFactory.defaultReference(), heap).share(use);
    return (share.size() >> 20)
        + (share.limit() > share.size() ? " (" + (share.limit() >> 20) + ")" : "");
  }

  private static String contents(HeapUse use) {
    return switch (use) {
      case TABLES -> "request ids, tickets, timers and sessions";
      case KEPT_RESULTS -> "results that are kept for retries";
      case BACKLOG -> "proposals and entries that are not yet applied";
      case TAILS -> "recent entries, for lagging replicas";
      case BATCHES -> "changed rows and results of the commands that are being run";
      case ROW_CACHE -> "recently read rows of up to {RowCache#LARGEST_ROW bytes}";
      case MESSAGES -> "messages between keys";
      case CLIENT -> "the requests of a client, including its reserve";
      case WAITS -> "waiting reads, at about 1.3 KiB each, and the keys that they watch";
      case LARGE_RESULTS -> "outgoing results that exceed a frame";
      case QUEUED_RESULTS -> "smaller outgoing results of writes";
      case QUEUED_READS -> "smaller outgoing results of reads";
      case RELAYED_REQUESTS -> "requests that are passed on to another node";
      case ARRIVING_PARTS -> "incoming requests and results that exceed a frame";
      case LINK_FRAMES -> "unfinished frames of links";
      case REMOTING_FRAMES -> "unfinished frames of remoting";
      case ARCHIVE_PAGES -> "entries on their way to the log archive";
      case ARCHIVE_NAMES -> "listings of the log archive";
    };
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
