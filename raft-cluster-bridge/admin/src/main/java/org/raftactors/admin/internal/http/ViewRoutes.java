package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.pathPrefix;
import static org.apache.pekko.http.javadsl.server.Directives.post;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.ReadResult;
import org.raftactors.Rejection;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.client.views.Views;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.state.Search;
import org.raftactors.state.Term;
import org.raftactors.state.ViewPage;

/** Routes that list, search, rebuild and drop views. */
record ViewRoutes(RaftNode node) {
  private static final ObjectMapper JSON = new ObjectMapper();

  Route create() {
    var search =
        List.of("view", "term", "starting-with", "from", "before", "descending", "limit", "page");
    return pathPrefix(
        "raft",
        () ->
            concat(
                path("views", () -> get(() -> Parameters.answer(List.of(), any -> list()))),
                path("find", () -> get(() -> Parameters.answer(search, this::find))),
                path("rebuild-view", () -> post(() -> change(Views::rebuild))),
                path("drop-view", () -> post(() -> change(Views::drop)))));
  }

  private CompletionStage<HttpResponse> list() {
    return MessageRoutes.show(
        node.views().list().thenApply(all -> Reports.object().set("views", JSON.valueToTree(all))));
  }

  private CompletionStage<HttpResponse> find(Parameters given) {
    try {
      var page = node.views().findStored(given.text("view"), searchOf(given));
      return MessageRoutes.show(page.thenApply(ViewRoutes::pageOf));
    } catch (JsonProcessingException e) {
      throw new Parameters.BadException("parameter term must be a JSON list of texts");
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new Parameters.BadException(String.valueOf(e.getMessage()));
    }
  }

  private static Search searchOf(Parameters given) throws JsonProcessingException {
    String[] words = JSON.readValue(given.has("term") ? given.text("term") : "[]", String[].class);
    if (words == null || Arrays.stream(words).anyMatch(Objects::isNull)) {
      throw new Parameters.BadException("parameter term must be a JSON list of texts");
    }
    Object[] parts = Arrays.stream(words).map(ViewRoutes::partOf).toArray();
    Search search = (parts.length == 0 ? Search.all() : Search.of(parts)).limit(given.limit(100));
    search = given.has("starting-with") ? search.startingWith(given.text("starting-with")) : search;
    search = given.has("from") ? search.from(partOf(given.text("from"))) : search;
    search = given.has("before") ? search.before(partOf(given.text("before"))) : search;
    search = given.has("page") ? search.page(given.text("page")) : search;
    return given.flag("descending", false) ? search.descending() : search;
  }

  private static Object partOf(String word) {
    if (word.matches("-?\\d+(\\.\\d+)?")) {
      return new BigDecimal(word);
    } else if (word.matches("\\d{4}-\\d\\d-\\d\\d(T.*)?")) {
      return word.contains("T") ? Instant.parse(word) : LocalDate.parse(word);
    }
    return word.startsWith("hash:")
        ? Term.hashOf(word.substring(5))
        : word.replaceFirst("^text:", "");
  }

  private static ObjectNode pageOf(ReadResult<ViewPage<byte[]>> result) {
    if (result instanceof Rejection no) {
      throw new IllegalStateException(no.cause() + ": " + no.detail());
    }
    ObjectNode json = Reports.object();
    var rows = json.putArray("rows");
    for (ViewPage.Found<byte[]> each : result.resultOrThrow().rows()) {
      ObjectNode row = rows.addObject().put("key", each.key()).put("name", each.name());
      row.put("value", LogText.escape(RowsJson.shown(each.value())));
      RowsJson.putValue(row, each.value(), each.value().length);
    }
    return json.put("next", result.resultOrThrow().next().orElse(null));
  }

  private Route change(BiFunction<Views, String, CompletionStage<?>> order) {
    return Parameters.answer(
        List.of("view"),
        given ->
            order
                .apply(node.views(), given.text("view"))
                .thenApply(done -> Reports.object().put("view", given.text("view")))
                .thenApply(json -> BasicRoutes.json(StatusCodes.OK, json))
                .exceptionally(MessageRoutes::failedChange));
  }
}
