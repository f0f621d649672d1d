package org.raftactors.admin.internal.auth;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.typesafe.config.Config;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/**
 * Keeps foreign web pages away from a server that asks for no tokens. A page in an operator's
 * browser can reach the loopback interface in two ways. It can post a form to another origin. And
 * its owner can point the page's own host name at this machine (DNS rebinding), after which the
 * page can read the answers, too. Refused requests get 403. Thread-safe.
 *
 * <p>The origin check recognizes a foreign page by the headers {@code Sec-Fetch-Site} and {@code
 * Origin}, and lets it send only GET and HEAD, whose answers the browser hides from the page.
 * {@code AdminRoutes} always applies this check to requests without an access token.
 *
 * <p>The host check accepts an IP address, a name without a dot, the node's own host name, a name
 * in {@link #SETTING}, and any name without a port. This check does not protect a server on port 80
 * or 443, or a server that listens on other addresses than loopback. Use access tokens for those
 * servers.
 */
public final class BrowserGuard {

  /** The setting with further host names that clients use for this machine. */
  public static final String SETTING = "raft-actors.admin.host-names";

  private static final String OWN_NAME = "pekko.remote.artery.canonical.hostname";
  private static final String BEARER = "Bearer ";

  private final Set<String> names = new HashSet<>();

  /**
   * Makes the guard of a server that listens on the loopback interface.
   *
   * @param system with the configuration that names this machine
   */
  public BrowserGuard(ActorSystem<?> system) {
    Config config = system.settings().config();
    config.getStringList(SETTING).forEach(name -> names.add(normalized(name)));
    if (config.hasPath(OWN_NAME)) {
      names.add(normalized(config.getString(OWN_NAME)));
    }
  }

  /**
   * Checks the host name of a request, for any server. A name is foreign if somebody else can own
   * it in the public DNS, and it is not configured. A name without a port is accepted: a reverse
   * proxy passes such names on, whereas a browser names the port of this server.
   *
   * @param host the {@code Host} header; empty if there is none
   * @return the answer if the request is refused
   */
  public Optional<HttpResponse> foreignHost(String host) {
    int port = host.lastIndexOf(':');
    if (port < 0 || host.startsWith("[") || isAddress(host, port)) {
      return Optional.empty();
    }
    String name = normalized(host.substring(0, port));
    if (name.indexOf('.') < 0 || name.endsWith(".localhost") || names.contains(name)) {
      return Optional.empty();
    }
    return forbidden(
        "the Host header names '%s', but a server on loopback without tokens answers only to its own names: add the name to %s"
            .formatted(name, SETTING));
  }

  /**
   * Checks the origin of a request of Pekko HTTP.
   *
   * @param request with the headers that the browser has set
   * @return the answer if the request is refused
   */
  public static Optional<HttpResponse> otherOrigin(HttpRequest request) {
    return otherOrigin(request.method().value(), name -> header(request, name));
  }

  /**
   * Checks the origin of a request, for any server. Only GET and HEAD may come from a page of
   * another origin. A request with a bearer token is accepted, since a browser sends it to another
   * origin only if the server has allowed that (CORS).
   *
   * @param method such as {@code GET}
   * @param headers returns the value of a header; empty if there is none
   * @return the answer if the request is refused
   */
  public static Optional<HttpResponse> otherOrigin(String method, UnaryOperator<String> headers) {
    if (method.equals("GET")
        || method.equals("HEAD")
        || isSameOrigin(headers)
        || headers.apply("Authorization").regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return Optional.empty();
    }
    return forbidden("a web page of another origin may send only GET and HEAD without a token");
  }

  /** Programs send neither header. Browsers send only {@code Origin} to some plain servers. */
  private static boolean isSameOrigin(UnaryOperator<String> headers) {
    String site = headers.apply("Sec-Fetch-Site");
    if (!site.isEmpty()) {
      return site.equals("same-origin") || site.equals("none");
    }
    String origin = headers.apply("Origin");
    return origin.isEmpty()
        || origin.equalsIgnoreCase("http://" + headers.apply("Host"))
        || origin.equalsIgnoreCase("https://" + headers.apply("Host"));
  }

  private static boolean isAddress(String host, int end) {
    for (int i = 0; i < end; i++) {
      char next = host.charAt(i);
      if (next != '.' && (next < '0' || next > '9')) {
        return false;
      }
    }
    return true;
  }

  private static String normalized(String name) {
    String lower = name.strip().toLowerCase(Locale.ROOT);
    return lower.endsWith(".") ? lower.substring(0, lower.length() - 1) : lower;
  }

  private static String header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value).orElse("");
  }

  private static Optional<HttpResponse> forbidden(String message) {
    Object body =
        JsonNodeFactory.instance.objectNode().put("error", "forbidden").put("message", message);
    return Optional.of(
        HttpResponse.create()
            .withStatus(StatusCodes.FORBIDDEN)
            .withEntity(ContentTypes.APPLICATION_JSON, body + "\n"));
  }
}
