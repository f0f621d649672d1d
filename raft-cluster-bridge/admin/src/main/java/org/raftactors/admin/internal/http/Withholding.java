package org.raftactors.admin.internal.http;

import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.mapRequest;
import static org.apache.pekko.http.javadsl.server.Directives.mapResponse;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.admin.internal.auth.TokenGuard;
import org.raftactors.internal.support.monitoring.LogText;

/**
 * Keeps keys and the messages of exceptions from the roles below admin. Nodes of any release put
 * them anywhere into their sentences, so a sentence is withheld unless its kind is known to have
 * none. Codes, states and figures stay.
 */
final class Withholding {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final JsonNode WITHHELD = new TextNode("Only the role admin may read this.");
  private static final Set<String> FREE_TEXTS =
      Set.of("text", "remedy", "detail", "failure", "persistenceId");
  private static final Pattern FINDINGS_ABOUT_MACHINES =
      Pattern.compile(
          "certificate|connection-refused|node-(unreachable|stopped|drained)|host-unresolved"
              + "|(network|one-way)-cut|link-blocked|disk-slow.*|clock-offset");

  private Withholding() {}

  /** Lets the guard check each request, and then shows what the caller's role may see. */
  static Route guard(TokenGuard guard, Route routes) {
    Route withheld =
        mapRequest(
            request -> request.removeHeader("Accept-Encoding"),
            () -> mapResponse(Withholding::answer, () -> routes));
    return guard.guard(extractRequest(request -> guard.isAdmin(request) ? routes : withheld));
  }

  private static HttpResponse answer(HttpResponse whole) {
    if (!whole.entity().getContentType().equals(ContentTypes.APPLICATION_JSON)) {
      return whole;
    }
    try {
      // Only routes for the role admin stream their answers.
      JsonNode json = JSON.readTree(((HttpEntity.Strict) whole.entity()).getData().utf8String());
      return whole.withEntity(ContentTypes.APPLICATION_JSON, shown(json) + "\n");
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static JsonNode shown(JsonNode json) {
    if (json instanceof ArrayNode list) {
      for (int i = 0; i < list.size(); i++) {
        list.set(i, shown(list.get(i)));
      }
    } else if (json instanceof ObjectNode object) {
      boolean isHarmless = FINDINGS_ABOUT_MACHINES.matcher(json.path("code").asText()).matches();
      for (var field : object.properties()) {
        boolean isFree =
            FREE_TEXTS.contains(field.getKey()) && !field.getValue().asText().isEmpty();
        field.setValue(isFree && !isHarmless ? WITHHELD : shown(field.getValue()));
      }
    }
    return json.isTextual() ? new TextNode(LogText.withoutQuotes(json.asText())) : json;
  }
}
