package org.raftactors.examples.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the routes that a source file declares. A route of Pekko HTTP is a function that cannot be
 * asked for its paths, so this class follows the nesting of the directives in the text.
 */
final class RouteScanner {

  /** An open path directive, with the depth of its parenthesis and the routes found before it. */
  private record Scope(String path, boolean isPrefix, int depth, int routesBefore) {}

  private static final Pattern TOKEN =
      Pattern.compile(
          "(?<![\\w.])path(?<prefix>Prefix)?\\((?<matcher>[^,]*),"
              + "|(?<![\\w.])(?<method>get|put|post|delete|patch|head|options)\\("
              + "|\"(?:[^\"\\\\]|\\\\.)*+\"|'.'|[()]");

  private static final Pattern SEGMENT = Pattern.compile("\"([^\"]*)\"|[sS]egment\\(\\)");

  private RouteScanner() {}

  /**
   * Returns routes such as {@code GET /cluster/plans/{}}.
   *
   * @param base the path below which another method mounts the routes of this file
   */
  static List<String> routes(String source, String base) {
    List<String> routes = new ArrayList<>();
    Deque<Scope> scopes = new ArrayDeque<>();
    int depth = 0;
    Matcher token = TOKEN.matcher(withPlainDirectives(source));
    while (token.find()) {
      if (token.group("matcher") != null) {
        String path = (scopes.isEmpty() ? base : scopes.element().path()) + path(token);
        scopes.push(new Scope(path, token.group("prefix") != null, ++depth, routes.size()));
      } else if (token.group().endsWith("(")) {
        depth++;
        if (token.group("method") != null && !scopes.isEmpty()) {
          routes.add(
              token.group("method").toUpperCase(Locale.ROOT) + " " + scopes.element().path());
        }
      } else if (token.group().equals(")")) {
        if (!scopes.isEmpty() && scopes.element().depth() == depth) {
          Scope closed = scopes.pop();
          assertThat(closed.isPrefix() || routes.size() > closed.routesBefore())
              .as("the directive for %s names its HTTP method", closed.path())
              .isTrue();
        }
        depth--;
      }
    }
    return routes;
  }

  private static String path(Matcher directive) {
    return SEGMENT
        .matcher(directive.group("matcher"))
        .results()
        .map(segment -> "/" + (segment.group(1) == null ? "{}" : segment.group(1)))
        .collect(Collectors.joining());
  }

  /** Removes comments, and replaces the project's own helpers with the directives they call. */
  private static String withPlainDirectives(String source) {
    return source
        .replaceAll("(?s)/\\*\\*.*?\\*/", "")
        .replaceAll("(?m)^\\s*//.*", "")
        .replaceAll("\\s+", " ")
        .replace("( ", "(")
        .replace("Directives.", "")
        .replace("path(name,", "(")
        .replaceAll("\\bchange\\((\"[^\"]*\"),", "path($1, post(),")
        .replaceAll("\\bnamed\\(\"([^\"]*)\",", "path(\"ui/$1\", get(),")
        .replace("pathSingleSlash(", "path(\"\", get(),")
        .replaceAll("case (\"[^\"]*\") -> (get|put|post|delete)\\(", "path($1, $2()) (");
  }
}
