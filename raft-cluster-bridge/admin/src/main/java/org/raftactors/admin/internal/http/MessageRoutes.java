package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.post;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.runtime.post.KeyHistory;
import org.raftactors.cluster.internal.runtime.post.StalledPairPage;
import org.raftactors.internal.support.process.Stages;

/** Routes about the rows and messages of keys. They show the application's data, so need admin. */
record MessageRoutes(RaftCluster cluster) {

  Route create() {
    List<String> keys = List.of("partition", "from", "to");
    List<String> pair = List.of("partition", "from", "to", "reused", "sent");
    List<String> message = List.of("partition", "from", "to", "number");
    List<String> page = List.of("key", "partition", "page");
    List<String> search = List.of("key", "partition", "id", "page");
    List<String> grant = List.of("partition", "key", "grant-millis");
    return pathPrefix(
        "raft",
        () ->
            concat(
                path(
                    "stalled-pairs",
                    () ->
                        get(
                            () ->
                                Parameters.answer(List.of("audit", "page", "limit"), this::list))),
                path("rows", () -> get(() -> Parameters.answer(page, this::rows))),
                path("history", () -> get(() -> Parameters.answer(search, this::history))),
                path("resume-key", () -> post(() -> Parameters.answer(grant, this::resume))),
                path("hold-pair", () -> post(() -> Parameters.answer(keys, this::hold))),
                path("redeliver", () -> post(() -> Parameters.answer(pair, this::redeliver))),
                path("drop-message", () -> post(() -> Parameters.answer(message, this::drop)))));
  }

  private CompletionStage<HttpResponse> rows(Parameters given) {
    String token = "|[0-3]\\.[0-9]{1,9}\\.([0-9a-f]{2}){0,256}";
    String page = given.has("page") ? given.matching("page", token, "an answer's 'next'") : "";
    var partition = Optional.of("partition").filter(given::has).map(given::partition);
    return show(cluster.rows(given.text("key"), partition, page).thenApply(RowsJson::of));
  }

  private CompletionStage<HttpResponse> history(Parameters given) {
    String page =
        given.has("page") ? given.matching("page", KeyHistory.TOKEN, "an answer's 'next'") : "";
    String id = given.has("id") ? given.matching("id", "(?s).+", "a request id") : "";
    var partition = Optional.of("partition").filter(given::has).map(given::partition);
    return show(cluster.history(given.text("key"), partition, id, page).thenApply(HistoryJson::of));
  }

  static CompletionStage<HttpResponse> show(CompletionStage<ObjectNode> page) {
    return page.thenApply(json -> BasicRoutes.json(StatusCodes.OK, json))
        .exceptionally(
            e ->
                Stages.cause(e) instanceof IllegalArgumentException
                    ? BasicRoutes.error(StatusCodes.CONFLICT, "refused", text(e))
                    : BasicRoutes.error(StatusCodes.SERVICE_UNAVAILABLE, "unavailable", text(e)));
  }

  private CompletionStage<HttpResponse> list(Parameters given) {
    String page =
        given.has("page") ? given.matching("page", "|[0-9a-f]{8}", "an answer's 'next'") : "";
    int limit = given.limit(StalledPairPage.MAX_PAIRS);
    return (given.flag("audit", false)
            ? cluster.auditPairs().thenCompose(done -> cluster.pageOfStalledPairs(page, limit))
            : cluster.pageOfStalledPairs(page, limit))
        .thenApply(MessageRoutes::reportOf)
        .thenCombine(
            cluster.cyclingPairs(), (report, busy) -> add(report, "cycling", busy, "cycle"))
        .thenCombine(cluster.latePairs(), (report, late) -> add(report, "late", late, "late"))
        .thenApply(report -> BasicRoutes.json(StatusCodes.OK, report))
        .exceptionally(
            failure ->
                BasicRoutes.error(StatusCodes.SERVICE_UNAVAILABLE, "unavailable", text(failure)));
  }

  private static ObjectNode reportOf(StalledPairPage page) {
    ObjectNode report = add(Reports.object(), "pairs", page.pairs(), "refused");
    return add(report, "held", page.held(), "held")
        .put("total", page.total())
        .put("next", page.next().orElse(null));
  }

  private static ObjectNode add(
      ObjectNode report, String name, List<StalledPair> pairs, String cause) {
    ArrayNode all = report.putArray(name);
    for (StalledPair each : pairs) {
      all.addObject()
          .put("partition", each.partition().value())
          .put("from", each.from())
          .put("to", each.to())
          .put("cause", each.refused() ? cause : each.tooOld() ? "too-old" : "numbers-differ")
          .put("sent", each.sent())
          .put("settled", each.settled())
          .put("received", each.received())
          .put("next", each.next())
          .put("command", each.command().orElse(null))
          .put("storedCommand", each.command().flatMap(UnreadableCommand::shown).orElse(null));
    }
    return report;
  }

  private CompletionStage<HttpResponse> resume(Parameters given) {
    Duration grant =
        Duration.ofMillis(given.has("grant-millis") ? given.number("grant-millis") : 0);
    return answer(
        cluster.resumeKey(given.partition("partition"), given.text("key"), grant),
        "that key is not suspended. Take the partition and the key from the command explain");
  }

  private CompletionStage<HttpResponse> hold(Parameters given) {
    return answer(cluster.holdPair(pair(given, 0, 0)).thenApply(done -> true));
  }

  private CompletionStage<HttpResponse> redeliver(Parameters given) {
    if (given.flag("reused", false)) {
      long sent = given.has("sent") ? given.number("sent") : Long.MAX_VALUE;
      return answer(cluster.redeliverOld(pair(given, sent, 0)).thenApply(done -> true));
    } else if (given.has("sent")) {
      throw new Parameters.BadException("parameter sent limits reused=true, which is missing");
    }
    return answer(cluster.redeliver(pair(given, 0, 0)).thenApply(done -> true));
  }

  private CompletionStage<HttpResponse> drop(Parameters given) {
    return answer(cluster.dropMessage(pair(given, 0, given.number("number"))));
  }

  private static StalledPair pair(Parameters given, long sent, long next) {
    return new StalledPair(
        given.partition("partition"),
        given.text("from"),
        given.text("to"),
        true,
        sent,
        0,
        0,
        next,
        Optional.empty());
  }

  private static CompletionStage<HttpResponse> answer(CompletionStage<Boolean> change) {
    return answer(
        change,
        "that message is not the next message of a stalled pair. Either an earlier call"
            + " has dropped it, or it was delivered, or the keys or the number are not as"
            + " the list of stalled pairs shows them");
  }

  private static CompletionStage<HttpResponse> answer(
      CompletionStage<Boolean> change, String refusal) {
    return change.handle(
        (done, failure) -> {
          if (failure != null) {
            return failedChange(failure);
          }
          return done
              ? BasicRoutes.json(StatusCodes.OK, Reports.object().put("accepted", true))
              : BasicRoutes.error(StatusCodes.CONFLICT, "refused", refusal);
        });
  }

  static HttpResponse failedChange(Throwable failure) {
    return Stages.cause(failure) instanceof IllegalArgumentException wrong
        ? BasicRoutes.error(StatusCodes.CONFLICT, "refused", text(wrong))
        : BasicRoutes.error(
            StatusCodes.GATEWAY_TIMEOUT,
            "unknown",
            "the change may have been made, and a retry finishes it (" + text(failure) + ")");
  }

  private static String text(Throwable failure) {
    return String.valueOf(Optional.ofNullable(Stages.cause(failure)).orElse(failure).getMessage());
  }
}
