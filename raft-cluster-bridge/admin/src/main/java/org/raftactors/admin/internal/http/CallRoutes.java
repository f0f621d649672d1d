package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.post;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.internal.operations.calls.CallControl;
import org.raftactors.cluster.internal.runtime.post.CallWalk;
import org.raftactors.internal.commands.calls.CallPage;

/** Routes that list, pause and cancel calls. The list shows keys, so it needs admin, too. */
record CallRoutes(CallControl calls) {

  private static final String AGE = "older-than-millis";

  Route create() {
    List<String> list = List.of("kind", AGE, "page", "limit");
    List<String> cancel = List.of("key", "id", "partition", "kind", AGE, "page", "silently");
    return concat(
        path(segment("raft").slash("calls"), () -> get(() -> Parameters.answer(list, this::list))),
        path(
            segment("raft").slash("cancel-calls"),
            () -> post(() -> Parameters.answer(cancel, this::cancel))),
        path(segment("cluster").slash("pause-calls"), () -> post(() -> change(calls::pause))),
        path(segment("cluster").slash("unpause-calls"), () -> post(() -> change(calls::unpause))));
  }

  private CompletionStage<HttpResponse> list(Parameters given) {
    var kind = Optional.of("kind").filter(given::has).map(given::text);
    var age = Optional.of(AGE).filter(given::has).map(given::number).map(Duration::ofMillis);
    return MessageRoutes.show(
        calls.list(kind, age, page(given), given.limit(100)).thenApply(CallRoutes::listOf));
  }

  private static String page(Parameters given) {
    return given.has("page") ? given.matching("page", CallWalk.TOKEN, "an answer's 'next'") : "";
  }

  private static ObjectNode listOf(CallWalk.Page page) {
    ObjectNode json = Reports.object();
    ArrayNode all = json.putArray("calls");
    for (CallWalk.Listed each : page.calls()) {
      CallPage.Item call = each.call();
      Instant deadline = Instant.ofEpochMilli(call.deadlineMillis());
      all.addObject()
          .put("partition", each.partition().value())
          .put("key", call.key())
          .put("id", call.id())
          .put("kind", call.kind())
          .put("time", Instant.ofEpochMilli(call.madeAtMillis()).toString())
          .put("ageMillis", each.ageMillis())
          .put("deadline", call.hasDeadline() ? deadline.toString() : null);
    }
    return json.put("next", page.next().orElse(null));
  }

  private CompletionStage<HttpResponse> cancel(Parameters given) {
    boolean silently = given.flag("silently", false);
    boolean isOne = Stream.of("key", "id", "partition").anyMatch(given::has);
    if (isOne == Stream.of("kind", AGE, "page").anyMatch(given::has)) {
      throw new Parameters.BadException("give either key and id, or kind and " + AGE);
    }
    var in = Optional.of("partition").filter(given::has).map(given::partition);
    return (isOne
            ? calls.cancel(given.text("key"), given.text("id"), in, silently)
            : calls.cancelAll(
                given.text("kind"), Duration.ofMillis(given.number(AGE)), page(given), silently))
        .thenApply(
            done ->
                BasicRoutes.json(
                    StatusCodes.OK,
                    Reports.object()
                        .put("cancelled", done.cancelled())
                        .put("withoutDeadline", done.left())
                        .put("next", done.next().orElse(null))))
        .exceptionally(MessageRoutes::failedChange);
  }

  private static Route change(Function<String, CompletionStage<ClusterChange>> request) {
    return Parameters.answer(
        List.of("kind"),
        given ->
            request
                .apply(given.text("kind"))
                .thenApply(
                    it -> NodeRoutes.answer(Reports.object().put("kind", given.text("kind")), it))
                .exceptionally(MessageRoutes::failedChange));
  }
}
