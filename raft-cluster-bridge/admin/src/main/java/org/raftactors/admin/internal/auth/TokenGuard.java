package org.raftactors.admin.internal.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.RefusalReason;
import org.raftactors.internal.support.security.TextFile;

/**
 * Lets in the requests whose bearer token allows them, by the file that {@code
 * raft-actors.security.tokens} names. Others get 401 or 403. Without that file, it lets in only the
 * requests that need no token. Thread-safe.
 */
public final class TokenGuard {

  /** Decides on the access that a request needs. */
  @FunctionalInterface
  public interface Rule {

    /**
     * Decides for one request.
     *
     * @param method such as {@code GET}
     * @param path percent-encoded, without query and dot segments
     * @return {@link Access#ADMIN} for all paths that it does not know, since one has many
     *     spellings
     */
    Access needed(String method, String path);
  }

  /** The setting that names the file. */
  public static final String SETTING = "raft-actors.security.tokens";

  private static final String SCHEME = "Bearer ";

  /** With such a segment, a path leads elsewhere than its beginning says. */
  private static final Pattern DOT_SEGMENT = Pattern.compile("/(\\.|%2[eE]){1,2}(/|#|$)");

  private final NodeSecurity security;
  private final Supplier<Tokens> tokens;
  private final Rule rule;
  private final String remedy;

  /**
   * Reads the tokens, and from now on each change of them. To be made once for a server.
   *
   * @param system with the configuration that names the file
   * @param rule for instance {@link Access#ofAdminRoutes}
   * @throws IllegalArgumentException if the file is bad
   */
  public TokenGuard(ActorSystem<?> system, Rule rule) {
    this(system, rule, "#", ": name a file of tokens in " + SETTING);
  }

  /**
   * Makes the guard of a server for operators that has no file of tokens.
   *
   * @param system with the configuration
   * @param rule decides which requests need the token
   * @param local the only token, which has the role admin
   */
  public TokenGuard(ActorSystem<?> system, Rule rule, LocalToken local) {
    this(
        system,
        rule,
        "admin " + local.secret(),
        ": the node's user can read one in %s, and other callers need a file of tokens in %s"
            .formatted(local.file(), SETTING));
  }

  private TokenGuard(ActorSystem<?> system, Rule rule, String ownLine, String ownRemedy) {
    boolean hasFile = !system.settings().config().getString(SETTING).isEmpty();
    Tokens own = new Tokens(new TextFile(SETTING, "", ownLine));
    this.security = NodeSecurity.get(system);
    this.tokens =
        hasFile ? security.watch(List.of(SETTING), files -> new Tokens(files.get(0))) : () -> own;
    this.rule = rule;
    this.remedy = hasFile ? "" : ownRemedy;
  }

  /**
   * Guards routes of Pekko HTTP. The rule gets the part of the path that is not matched yet.
   *
   * @param inner the routes
   * @return answers all requests that it refuses, so unguarded routes belong before it
   */
  public Route guard(Route inner) {
    return Directives.extractRequest(
        request ->
            Directives.extractUnmatchedPath(
                path ->
                    refusal(request.method().value(), path, authorization(request))
                        .<Route>map(Directives::complete)
                        .orElse(inner)));
  }

  /**
   * Tells whether a caller may see keys and the messages of exceptions.
   *
   * @param request of Pekko HTTP
   * @return true if its token has the role admin
   */
  public boolean isAdmin(HttpRequest request) {
    return accessOf(authorization(request)) == Access.ADMIN;
  }

  private Access accessOf(String authorization) {
    return authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? tokens.get().accessOf(authorization.substring(SCHEME.length()).strip())
        : Access.PUBLIC;
  }

  private static String authorization(HttpRequest request) {
    return request.getHeader("Authorization").map(HttpHeader::value).orElse("");
  }

  /**
   * Checks a request, for any server.
   *
   * @param method such as {@code GET}
   * @param target as it stands in the request line
   * @param authorization the header of that name; empty if there is none
   * @return the answer if the request is refused
   */
  public Optional<HttpResponse> refusal(String method, String target, String authorization) {
    int query = target.indexOf('?');
    String path = query < 0 ? target : target.substring(0, query);
    Access needed = DOT_SEGMENT.matcher(path).find() ? Access.ADMIN : rule.needed(method, path);
    if (needed == Access.PUBLIC) {
      return Optional.empty();
    }
    if (!authorization.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
      return unauthorized("the request needs the header 'Authorization: Bearer TOKEN'");
    }
    Access granted = accessOf(authorization);
    if (granted == Access.PUBLIC) {
      return unauthorized("the token is not known");
    }
    if (granted.compareTo(needed) >= 0) {
      return Optional.empty();
    }
    String message =
        "the request needs the role %s, but the token has %s"
            .formatted(needed.word(), granted.word());
    return Optional.of(refuse(StatusCodes.FORBIDDEN, RefusalReason.FORBIDDEN, message));
  }

  private Optional<HttpResponse> unauthorized(String message) {
    return Optional.of(
        refuse(StatusCodes.UNAUTHORIZED, RefusalReason.UNAUTHORIZED, message + remedy)
            .addHeader(RawHeader.create("WWW-Authenticate", "Bearer realm=\"raft\"")));
  }

  private HttpResponse refuse(StatusCode status, RefusalReason reason, String message) {
    security.refused("http", reason, "", message);
    JsonNode body =
        JsonNodeFactory.instance
            .objectNode()
            .put("error", reason.name().toLowerCase(Locale.ROOT))
            .put("message", message);
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(ContentTypes.APPLICATION_JSON, body + "\n");
  }
}
