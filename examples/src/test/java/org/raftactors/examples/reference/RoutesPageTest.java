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

  private static final String PAGE =
      """
      # HTTP routes

      The [server for operators](deploying.md) has these routes. Each line gives the route, its parameters, and in parentheses the lowest
      role of an [access token](security.md): `monitor`, `read`, `write` or `admin`. Send the token as `Authorization: Bearer TOKEN`.
      Parameters go into the query string, also for `POST`, and those in brackets are optional.

      Answers are JSON, and [the Javadoc](ANSWERS) has their fields and rare statuses. If an answer has `next`, pass it as `page` to get more.
      An error has `error`, and `message` or `reason`.

      - 200 means success, and 202 that the work has begun.
      - 400 means a wrong parameter, and 401 an unknown token. 403 means too low a role, or a request from a foreign web page.
      - 409 means that the cluster has refused the request.
      - 503 means that nothing was done, or that a health check has failed. If it comes from a proxy, the outcome is unknown.
      - 504 means that the outcome is unknown. A retry is safe, **except for a split without `at` or `key`**, which splits again.

      ## Health checks

      GET /health/live | | Says whether the node is live.
      GET /health/ready | [`ignore`] | Says whether its replicas know a leader and have caught up. `ignore=leaderless` skips partitions that have no leader anywhere.
      GET /health/leader | `partition` | Says whether this node leads and serves the partition.
      GET /cluster/ready | [`without`] | Says whether each partition has a majority that has caught up, without nodes such as `n1,n2`.

      ## Looking at the cluster

      GET /cluster/explain | | Returns the [findings](explain.md).
      GET /raft/partitions/{id}/explain | | Returns one partition's findings.
      GET /raft/rows | `key`, [`partition`], [`page`] | Returns a key's rows.
      GET /raft/history | `key`, [`partition`], [`id`], [`page`] | Returns a key's recent commands.
      GET /cluster/nodes | | Lists the nodes.
      GET /cluster/members | | Shows the Pekko cluster as this node sees it.
      GET /cluster/partitions | [`key`], [`status`] | Lists the partitions, or that of one key. `status=true` adds leader, size and load.
      GET /cluster/balance | | Lists the open plans and the coming moves.
      GET /cluster/plans/{id} | | Returns a plan's stage or outcome.

      ## The data of one node

      GET /metrics | | Returns the [metrics](metrics.md) for Prometheus.
      GET /raft/partitions | | Lists this node's replicas.
      GET /raft/storage | | Reports known damage and a scrub's progress.
      POST /raft/scrub | | Starts reading all data to look for damage.
      POST /raft/snapshot | `partition` | Takes a snapshot.
      POST /raft/restore-point | [`new-bases`], [`wait`] | Stores a restore point. It has succeeded only if the last line has `point`.
      GET /raft/recording | | Lists the applications that record.
      POST /raft/purge | [`grace`] | Removes deleted values from the files.
      GET /raft/backup | | Streams a [backup](backups.md) of all partitions.

      ## Changing nodes and cluster settings

      These routes and those below do what the [commands](commands.md) of the same names do.

      POST /cluster/leave | `node`, [`force`] | Removes a node. `force=true` accepts fewer replicas.
      POST /cluster/stay | `node` | Cancels that.
      POST /cluster/drain | `node` | Takes a node's leaderships away.
      POST /cluster/undrain | `node` | Lets it lead again.
      POST /cluster/transfer | `partition`, `to` | Moves a leadership, and answers when that has ended.
      POST /cluster/raise-level | `level` | Raises the format level for good.
      POST /cluster/resume | | Ends the hold of a restored or recovered cluster.
      POST /cluster/replicate | `factor` | Sets the replication factor.
      POST /cluster/balance | [`enabled`] | Lets balancing move all partitions, or stops it with `enabled=false`.

      ## Changing partitions

      These routes answer 202 once the plan is stored, and 200 if it is complete. With `wait=true`, they wait up to 25 s for that.
      Write a partition as `3` or `p3`, and a position as 16 hexadecimal digits.

      POST /cluster/split | `partition` and [`at`], or `key`; [`wait`] | Splits in the middle, or at a position or key.
      POST /cluster/merge | `partition`, `with`, [`wait`] | Merges two neighbours.
      POST /cluster/move | `partition`, `from`, `to`, [`wait`] | Moves a replica.
      POST /cluster/create | `name`, [`factor`], [`wait`] | Creates a named partition.
      POST /cluster/remove | `name`, [`wait`] | Deletes it with its data.
      POST /cluster/replicate-partition | `partition`, `factor`, [`wait`] | Sets one partition's replication factor. 0 means the cluster's factor.
      POST /cluster/cancel | `plan`, [`wait`] | Gives up a plan that still waits.

      ## Messages between keys

      GET /raft/stalled-pairs | [`audit`], [`page`], [`limit`] | Lists the [pairs that wait for an operator](stuck.md). `audit=true` first compares all pairs.
      POST /raft/resume-key | `partition`, `key`, `grant-millis` | Resumes a suspended key, and can grant its commands more time.
      POST /raft/hold-pair | `partition`, `from`, `to` | Holds back a pair's new messages.
      POST /raft/redeliver | `partition`, `from`, `to`, [`reused`], [`sent`] | Lets a pair go on.
      POST /raft/drop-message | `partition`, `from`, `to`, `number` | Deletes a pair's next message.

      ## Calls to other systems

      GET /raft/calls | [`kind`], [`older-than-millis`], [`page`], [`limit`] | Lists the pending calls.
      POST /raft/cancel-calls | `key` and `id`, or `kind` and `older-than-millis`; [`partition`], [`page`], [`silently`] | Cancels calls. Those without a deadline need `silently=true`.
      POST /cluster/pause-calls | `kind` | Lets no further attempt start.
      POST /cluster/unpause-calls | `kind` | Ends the pause.

      ## Views

      GET /raft/views | | Lists the [views](views.md).
      GET /raft/find | `view`, [`term`], [`starting-with`], [`from`], [`before`], [`descending`], [`limit`], [`page`] | Searches a view. `term` is a JSON list of texts.
      POST /raft/rebuild-view | `view` | Builds a view again.
      POST /raft/drop-view | `view` | Deletes a view.

      ## The status page

      GET / | | Returns the page, whose other files are below `/ui/`. They hold no data.

      ## The key-value service

      The example service has all routes above, and these. **Without a file of tokens, every caller may read and write keys.**
      [`KvRoutes`](CONTRACT) gives the answers, and says how to retry a write safely.

      GET /kv/{key} | [`level`], [`token`], [`maxLagMs`] | Returns the value.
      PUT /kv/{key} | | Stores the body.
      DELETE /kv/{key} | | Deletes the key.
      POST /kv/{key}/cas | | Compares and sets the value.
      POST /kv/{key}/add | | Adds to a number.
      GET /kv-digest | `partition` | Returns a hash of one replica's state.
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
    declared.removeIf(route -> route.startsWith("GET /ui/"));
    Matcher route =
        ROUTE.matcher(
            PAGE.replace(
                    "ANSWERS", ReferencePage.linkTo(Sources.only("admin/http/package-info\\.java")))
                .replace("CONTRACT", ReferencePage.linkTo(Sources.only("KvRoutes\\.java"))));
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
    String role = access == Access.PUBLIC ? "no token" : access.name().toLowerCase(Locale.ROOT);
    return "- `%s %s`%s(%s):%s"
        .formatted(route.group(1), route.group(2), route.group(3), role, route.group(4));
  }
}
