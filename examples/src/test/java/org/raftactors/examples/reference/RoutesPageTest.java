package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.raftactors.admin.internal.auth.Access;

/**
 * Generates the reference of HTTP routes. The routes must be those that the sources declare, and
 * the role of each route comes from the rule that the server applies.
 */
class RoutesPageTest {

  private static final Map<String, String> MOUNTED_BELOW =
      Map.of(
          "NodeRoutes.java", "/cluster",
          "PartitionRoutes.java", "/cluster");

  private static final Pattern WEB_ROUTE = Pattern.compile("\\.on\\(\"([A-Z]+ /[^\"]*)\"");

  /** A line of {@link #PAGE} that describes a route: method and path, parameters, and the rest. */
  private static final Pattern ROUTE = Pattern.compile("(?m)^([A-Z]+) (/\\S*) \\|(.*?)\\|(.*)$");

  private static final String HEADER =
      "| Route | Parameters | Role | Effect | Statuses |\n|---|---|---|---|---|";

  private static final String PAGE =
      """
      # HTTP routes

      Use this page to look up an HTTP route, its parameters, the access token that it needs, and the statuses of its answers.
      The page is generated, and a test compares its routes and roles with the source code.

      The key-value service serves all of these routes. In your own service, one setting starts the
      [server for operators](deploying.md#http-for-operators), which has all routes except those for keys and values.

      ## Rules for all routes

      Parameters go into the query string, also for `POST`. A parameter in square brackets is optional. Answers are JSON unless
      the table says otherwise. An error has the field `error`, and also `message`, `reason` or both.

      The column *Role* names the lowest role that an [access token](security.md#tokens) must have. The roles are `monitor`,
      `read`, `write` and `admin`, and each role includes the roles before it. Send the token as `Authorization: Bearer TOKEN`.
      Without a file of tokens, a server accepts only its [local token](security.md#the-local-token). **The key-value service
      then lets every caller read and write keys**, and on loopback also use the routes of `monitor`. Below `admin`, answers lack all sentences that may name a key or quote an exception.

      These statuses have the same meaning on all routes. The tables do not repeat 400, 401 and 403.

      | Status | Meaning |
      |---|---|
      | 400 | A parameter or the body is missing or wrong. The message says which. |
      | 401 | The request has no known access token. Nothing was done. |
      | 403 | The token's role is too low, or the request came from a foreign web page. Nothing was done. |
      | 503 | Nothing was done, or a health check has failed. A proxy may also answer 503, and then the outcome is unknown. |
      | 504 | It is unknown whether the request has taken effect. |

      ## Health checks

      HEADER
      GET /health/live | | Says whether the node is [live](deploying.md#health-checks). | 200, or 503 with the `problems`
      GET /health/ready | [`ignore`] | Says whether the node's replicas know a leader and have caught up. With `ignore=leaderless`, partitions that have no leader on any node do not count. | 200, or 503 with the `problems`
      GET /health/leader | `partition` | Says whether this node leads the partition and serves its requests. | 200 at the leader, otherwise 503
      GET /cluster/ready | [`without`] | Says whether every partition has a majority that has caught up. The nodes in `without`, such as `n1,n2`, do not count. If their stop makes a broken partition no worse, `remaining` has its problem. | 200, or 503 with the `problems`

      ## Looking at the cluster

      HEADER
      GET /cluster/explain | | Returns the [findings](explain.md) about the whole cluster. `calls` has the `waiting` and `running` calls of each `kind`. | 200 whatever it finds; 503 if the node cannot answer
      GET /raft/partitions/{id}/explain | | Returns the findings about one partition. | 200 whatever it finds; 404 for an unknown partition; 503 if the node cannot answer
      GET /raft/rows | `key`, [`partition`], [`page`] | Returns a page of the command [`rows`](commands.md#raft-admin), with the key's `partition` and its `items`. An item has `kind`, and may have `number`, `time` and `callKind`. For people, it has `quotedName`, its older form `name`, and `value`. For programs, it has `nameBytes`, `nameInBase64`, `valueBytes`, and `plainName` if the name is printable. A value that is not cut is in `valueInBase64`, in `valueAsJson` if it is CBOR, and in `valueAsText` if it is UTF-8. Pass `next` as `page` until it is empty. The last page has `marks` if the key has marks of messages. | 200; 409 without a `DiskMachine`, for an unknown partition, or if a node runs an earlier release; 503
      GET /raft/history | `key`, [`partition`], [`id`], [`page`] | Returns a page of the command [`history`](commands.md#raft-admin), with `partition`, `node` and `events`. An event has `index`, `time`, `source`, `outcome`, `attempts`, `effects` and `omittedEffects`. It may have `command`, `result`, `idHash`, `sender`, `number`, `callId`, `cause` and `exception`. Values and effects have the fields of `/raft/rows`. The page covers the time `from` and `until`, and its `end` is `page`, `start`, `split`, `merge` or `compacted`. With `mayLag`, it may lack the latest commands. It leaves out `keyless` commands, whose key is unknown. Pass `next` as `page` until it is empty. | 200; 409 for an unknown partition, or if all its replicas run an earlier release; 503
      GET /cluster/nodes | | Lists all [nodes](scaling.md) and the state of their replicas. | 200; 503 before the node has started
      GET /cluster/members | | Shows the Pekko cluster as this node sees it. | 200
      GET /cluster/partitions | [`key`], [`status`] | Lists the partitions with their key ranges, replicas and plans. With `key`, it lists only the partition of that key. `status=true` adds leader, size and load. | 200, with `confirmed` false if the list may be outdated
      GET /cluster/balance | | Lists the open plans, the coming moves with their reasons, and the changes that have to wait. | 200; 503 if the node cannot answer
      GET /cluster/plans/{id} | | Returns the stage or the outcome of a plan. | [those of a plan](#changing-partitions); 404 if this node has not heard of the plan

      ## The data of one node

      HEADER
      GET /metrics | | Returns the [metrics](metrics.md) in the text format of Prometheus. | 200; 404 without `raft-cluster-metrics`
      GET /raft/partitions | | Lists the replicas on this node. | 200; 503 if the replicas do not answer
      GET /raft/storage | | Reports the known damage of this node's data, and the progress of a scrub. | 200; 503 before the node has a store
      POST /raft/scrub | | Starts a scrub, which reads all data of this node to look for damage. | 202; 503 before the node has a store
      POST /raft/snapshot | `partition` | Takes a snapshot of this node's replica. The answer has `taken`, `name`, `index`, `term`, `sizeBytes` and `hash`. | 200; 404 if this node has no replica; 500 if snapshots fail or are not supported; 503 if a retry may help; 504
      POST /raft/restore-point | [`new-bases`], [`wait`] | Lets the cluster store a [restore point](backups.md#store-a-point-now), after new bases if `new-bases=true`. For up to `wait` seconds (60), it streams a line of JSON each second, with `obstacle`. It has succeeded only if the last line has `point`. | 200; 503 on a node without a log archive
      GET /raft/recording | | Tells `purge --finish-switch` which applications of this node [record](upgrading.md#switching-to-recording), with `node`, `run`, `hasArchive` and `recording`. | 200; 503 if the node does not run
      POST /raft/purge | [`grace`] | [Purges](disks.md#erasing-data) this node, and waits `grace` seconds (60) before it cuts the logs. It streams a line of JSON each second, with `node`, `cluster`, `step`, `lastPlan`, `nodes`, `left` and `idRowsMillis`. The last line has an empty `step`. The purge goes on without its caller. | 200, whatever is left; 503 if the node does not run or is being purged
      GET /raft/backup | | Streams a [backup](backups.md) of all partitions as binary data. A later failure is recorded at the end of the stream. | 200; 503 if the backup cannot begin

      ## Changing nodes and cluster settings

      These routes answer 200 once the cluster has accepted the request, and 409 with `reason` and `message` if the cluster
      refuses it. They answer 503 if the node that you asked cannot pass the request on. After a 504, send the request again.

      HEADER
      POST /cluster/leave | `node`, [`force`] | Moves the node's replicas away, and [removes the node](scaling.md). With `force=true`, the node leaves even if the partitions have fewer replicas afterwards. | 200, 409, 503, 504
      POST /cluster/stay | `node` | Cancels the departure of a node that is leaving. | 200, 409, 503, 504
      POST /cluster/drain | `node` | Makes the node hand over its leaderships and lead no partition. | 200, 409, 503, 504
      POST /cluster/undrain | `node` | Lets a drained node lead partitions again. | 200, 409, 503, 504
      POST /cluster/raise-level | `level` | Raises the cluster's [format level](upgrading.md#format-levels), which cannot be undone. | 200, 409, 503, 504
      POST /cluster/resume | | Ends the hold of a [restored or recovered](restore.md#after-a-restore) cluster. | 200, 409, 503, 504
      POST /cluster/replicate | `factor` | Sets the cluster's replication factor, which is the number of voters of a partition. | 200, 409, 503, 504
      POST /cluster/balance | [`enabled`] | Lets balancing move all partitions again. `enabled=false` stops balancing. | 200, 409, 503, 504

      ## Transferring a leadership

      The route answers when the transfer has ended. [Replicas and leaders](scaling.md#leaders) says
      when it is refused. After a 503, ask another node. After a 504, send the request again.

      HEADER
      POST /cluster/transfer | `partition`, `to` | Moves the leadership of the partition to a node. The answer has `outcome` (`done` or `already-leader`), `partition`, `leader` and `term`. After `done`, balancing leaves the leadership alone for `heldMillis`, which is absent if balancing is off. | 200; 409 with `reason` and `message`; 503; 504

      ## Messages between keys

      These routes show and resume the [pairs of keys whose messages wait for an operator](stuck.md#when-a-pair-stalls). Take
      `partition`, `from` and `to` from the list. A retry after a 504 is safe.

      HEADER
      GET /raft/stalled-pairs | [`audit`], [`page`], [`limit`] | Lists the `pairs`, each with `partition`, `from`, `to`, `cause` (`refused`, `numbers-differ` or `too-old`), the numbers `sent`, `settled`, `received` and `next`, and the next `command`. If the node cannot decode that command, `command` has its bytes in Base64, and `storedCommand` shows them as `rows` does. The lists `held`, `cycling` and `late` have the same fields, with the causes `held`, `cycle` and `late`. `total` counts all stalled and held pairs, of which a page has about `limit` (at most 10,000). Unless `next` is null, pass it as `page`. With `audit=true`, it first compares the numbers of all pairs. | 200; 503 if a partition does not answer
      POST /raft/resume-key | `partition`, `key`, `grant-millis` | Resumes a [suspended key](stuck.md#when-a-key-is-suspended), and can grant its commands more time. | 200; 409 if the key is not suspended; 504
      POST /raft/hold-pair | `partition`, `from`, `to` | Holds back the messages that the pair sends from now on. | 200; 409 if the pair has never sent a message, or a node runs an earlier release; 504
      POST /raft/redeliver | `partition`, `from`, `to`, [`reused`], [`sent`] | Lets the pair go on with its next message. If the target has received that number before, or may have forgotten the message, this needs `reused=true`, which `sent` limits to the messages up to that number. | 200; 409 if the pair is not stalled, or needs `reused`; 504
      POST /raft/drop-message | `partition`, `from`, `to`, `number` | Deletes the next message without delivering it, and lets the pair go on. | 200; 409 if `number` is not the next message of a stalled pair; 504

      ## Calls to other systems

      These routes [list, pause and cancel calls](stuck.md#list-pause-and-cancel-calls). A retry after a 504 is safe. A list or a cancellation of many calls
      works for a few seconds. Unless its `next` is null, repeat the request with `next` as `page`, even if the answer has no calls.

      HEADER
      GET /raft/calls | [`kind`], [`older-than-millis`], [`page`], [`limit`] | Lists up to `limit` pending `calls` (100, at most 10,000). Each has `partition`, `key`, `id`, `kind`, the `time` at which it was made, `ageMillis`, and a `deadline` that may be null. | 200; 409 for an unknown kind, or if a node runs an earlier release; 503 if a partition does not answer
      POST /raft/cancel-calls | [`key`], [`id`], [`partition`], [`kind`], [`older-than-millis`], [`page`], [`silently`] | Cancels the call with `key` and `id`, or the calls with `kind` and `older-than-millis`. Calls without a deadline need `silently=true`. The answer counts the calls that this request has `cancelled`, and those that it has left as `withoutDeadline`. | 200; 409 for an unknown kind or call, for a single call that needs `silently`, or if a node runs an earlier release; 504
      POST /cluster/pause-calls | `kind` | Lets no further attempt of the kind start. | 200 once all nodes have confirmed; 409 for an unknown kind; 503; 504 if the outcome is unknown, or with the nodes that have not confirmed
      POST /cluster/unpause-calls | `kind` | Ends the pause of the kind. | 200, 409, 503, 504

      ## Views

      GET /raft/views | | Lists the [`views`](views.md). Each has `name`, `state`, `percent`, `rows`, `bytes`, and the `node` that runs it. | 200, 503
      GET /raft/find | `view`, [`term`], [`starting-with`], [`from`], [`before`], [`descending`], [`limit`], [`page`] | Searches a view. `term` is a JSON list of texts, in the form of the command `find`. The answer has `rows`, and `next` unless it is the last page. | 200; 503 with the cause
      POST /raft/rebuild-view | `view` | Empties the view, which is then built again. | 200; 409 for an unknown view; 504
      POST /raft/drop-view | `view` | Deletes the view. | 200; 409 for an unknown view, or if a node runs it; 504

      ## Changing partitions

      The cluster carries out such a change as a *plan*, which [Splitting and merging](scaling.md#splitting-and-merging-partitions) explains.
      A route answers as soon as the cluster has decided. With `wait=true`, it waits up to 25 s for the end of the plan. Write a
      partition as `3` or `p3`, and a position in the key space as 16 hexadecimal digits.

      HEADER
      POST /cluster/split | `partition` and [`at`], or `key`; [`wait`] | Makes the upper half of the range a new partition on the same nodes. With `at` or `key`, the new partition begins at that position or key. | see below
      POST /cluster/merge | `partition`, `with`, [`wait`] | Merges two neighbouring partitions. The partition with the lower id takes over the other partition. | see below
      POST /cluster/move | `partition`, `from`, `to`, [`wait`] | Moves a replica from one node to another. Balancing then leaves the partition alone, by default for an hour. | see below
      POST /cluster/create | `name`, [`factor`], [`wait`] | Creates a named partition, which has no key range. | see below
      POST /cluster/remove | `name`, [`wait`] | Deletes a named partition with its data. | see below
      POST /cluster/replicate-partition | `partition`, `factor`, [`wait`] | Sets the replication factor of one partition. With `factor=0`, the cluster's factor applies again. | see below
      POST /cluster/cancel | `plan`, [`wait`] | Gives up a split, merge or removal that still waits, or a move whose new replica does not vote yet. | see below

      | Status | Meaning |
      |---|---|
      | 200 | The change is complete. The answer names the new partition of a split, or the survivor of a merge. |
      | 202 | The plan is stored durably, and is in progress. |
      | 409 `refused` | The cluster has [refused the request](scaling.md#requests), and no partition was changed. |
      | 409 `given-up` | The plan has ended without effect. The message gives the cause. |
      | 503 | This node has not started, or reaches no majority. Ask another node. |
      | 504 | The request may have been granted. List the partitions to find out. |

      A retry has no further effect, **except for a split without `at` or `key`**, which splits the lower half again.

      ## The status page

      The files of the [status page](monitoring.md#the-status-page) hold no data. The browser fetches the data from the
      routes above.

      HEADER
      GET / | | Returns the page as HTML. | 200
      GET /ui/page.js | | Returns a script of the page. | 200
      GET /ui/views.js | | Returns a script of the page. | 200
      GET /ui/dom.js | | Returns a script of the page. | 200
      GET /ui/page.css | | Returns the style sheet of the page. | 200
      GET /ui/icon.svg | | Returns the icon of the page. | 200

      ## The key-value service

      Only the example service has these routes, and any node answers for any key. The service also answers `HEAD` wherever it
      answers `GET`. Write a `/` in a key as `%2F`. No URL can name the keys `.` and `..`. All answers have `Cache-Control: no-store`.

      HEADER
      GET /kv/{key} | [`level`], [`token`], [`maxLagMs`] | Returns the raw value, with the headers `Raft-Token`, `Kv-Index` and `Kv-Version`. The [`level`](requests.md#reads) is `linearizable` (the default), `lease`, `at-least` with an earlier `Raft-Token` as `token`, or `stale` with `maxLagMs` (10,000). | 200; 400 `unknown-token` if the partition never had that entry; 404 if the key is absent; 304 or 412 for a condition; 503
      PUT /kv/{key} | | Stores the body as the value. The answer has `index`, `term`, `partition` and `version`. | 200, and those of a write
      DELETE /kv/{key} | | Deletes the key. The answer has `index`, `term`, `partition` and `deleted`. | 200, and those of a write
      POST /kv/{key}/cas | | Compares and sets the value. The body is `{"expect": string or null, "update": string}`. The answer has `swapped`, and the compared value as `actual`. | 200; 409 if the stored value is not UTF-8; and those of a write
      POST /kv/{key}/add | | Adds to a decimal 64-bit integer. An absent key counts as 0. The body is `{"by": whole number}`, and the header `Idempotency-Key` is required. The answer has `value` and `version`. | 200; 409 `not-a-number` or `overflow`; and those of a write
      GET /kv-digest | `partition` | Returns a hash of one replica's state. | 200, 503

      `Kv-Version` counts the writes since the key was created. `Kv-Index` is the `index` of the last write, and can fall after a split or merge, whereas versions and tokens stay valid.
      Any request can get 413 or 431 if it exceeds a [limit](limits.md#the-key-value-service).

      | Status of a write | Meaning |
      |---|---|
      | 400 `bad-end` | The `Idempotency-Until` has passed, or is too far ahead. An earlier attempt may have been applied. |
      | 409, 412 | The value or a condition forbids the write. Nothing has changed. |
      | 410 `result-lost` | The write was applied, but its result is lost, so a `cas` may not have swapped. Read the key, and do not retry. |
      | 422 | The `Idempotency-Key` was used for another request to this key. |
      | 503 with `"error":"rejected"` | This attempt has no effect. The answer has a [`cause`](causes.md), `retryCanHelp`, `retryAfterMs` and the header `Retry-After`. The service adds the causes `http-memory-full` and `upgrade-required`. |
      | any other 5xx | **The write may have happened.** |

      A write is applied once if all its attempts have the same `Idempotency-Key`, of 1 to 255 printable ASCII characters. They then get the same result, or 410.
      All clients of a key share these values, so choose a new UUID for each operation. After a 5xx or a broken connection, retry until you get 200, 409, 410 or 412,
      because other answers say nothing about earlier attempts. **Stop five minutes after the first attempt**, because a much later retry could apply the write again.
      To rule that out, send the same [end](requests.md#late-requests) with each attempt, in the header `Idempotency-Until`.

      Conditions are checked atomically with the write. Keys have neither entity tags nor dates, so `If-Match` with a tag gets 412, and other conditions on tags or dates are ignored.

      | Condition | Effect |
      |---|---|
      | `If-None-Match: *` | If the key exists, a `PUT` of UTF-8 text gets 412, and a `GET` gets 304. Other writes always get 400. |
      | `If-Match: *` | If the key is absent, a `DELETE` gets 412. Other writes always get 400. |
      | `Content-Range` | A write gets 400. |
      """;

  @Test
  void page_describesEveryRoute() throws Exception {
    List<String> declared = new ArrayList<>();
    StringBuilder sources = new StringBuilder();
    for (Path file :
        Sources.matching("(admin/internal/http|examples/kv)/(?!\\w*Chaos)\\w+\\.java")) {
      String source = Files.readString(file);
      sources.append(source);
      if (source.contains("javadsl.server.")) {
        String base = MOUNTED_BELOW.getOrDefault(file.getFileName().toString(), "");
        declared.addAll(RouteScanner.routes(source, base));
      }
      WEB_ROUTE
          .matcher(source)
          .results()
          .forEach(it -> declared.add(it.group(1).replace("{key}", "{}")));
    }
    List<String> described = new ArrayList<>();
    StringBuilder page = new StringBuilder();
    Matcher route = ROUTE.matcher(PAGE.replace("HEADER", HEADER));
    while (route.find()) {
      described.add(route.group(1) + " " + route.group(2).replaceAll("\\{\\w+}", "{}"));
      assertThat(Pattern.compile("`(\\w+)`").matcher(route.group(3)).results())
          .allMatch(name -> sources.indexOf('"' + name.group(1) + '"') >= 0, "is in the sources");
      route.appendReplacement(page, Matcher.quoteReplacement(row(route)));
    }
    assertThat(described).as("described routes").containsExactlyInAnyOrderElementsOf(declared);
    ReferencePage.check("http-routes.md", getClass(), route.appendTail(page).toString());
  }

  private static String row(Matcher route) throws Exception {
    Method rule = Sources.type("KvAccess").getDeclaredMethod("needed", String.class, String.class);
    rule.setAccessible(true);
    Access access = (Access) rule.invoke(null, route.group(1), route.group(2));
    String role =
        access == Access.PUBLIC ? "none" : "`" + access.name().toLowerCase(Locale.ROOT) + "`";
    return "| `%s %s` |%s| %s |%s |"
        .formatted(route.group(1), route.group(2), route.group(3), role, route.group(4));
  }
}
