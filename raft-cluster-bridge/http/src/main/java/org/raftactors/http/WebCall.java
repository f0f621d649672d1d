package org.raftactors.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.WebRequest;

/**
 * A request that has arrived in full, as a handler of {@link WebRoutes} gets it. If the caller's
 * input is bad, a method throws an exception that the routes answer with 400, so do not catch it.
 */
public final class WebCall extends WebRequest {

  private static final Pattern ORIGIN = Pattern.compile("^https?://[^/]*");
  private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
  private static final Pattern ESCAPED_SLASH = Pattern.compile("%2[Ff]");
  private static final char NOT_UTF_8 = 0xFFFD; // A decoder puts this in place of invalid bytes.

  @SuppressWarnings("serial")
  static final class BadRequestException extends RuntimeException {
    final String reason;

    BadRequestException(String reason) {
      super(reason, null, false, false);
      this.reason = reason;
    }
  }

  /** The method with a blank, and then the parts of the path. Empty if the path is invalid. */
  final List<String> segments;

  /** The name of each segment in the route. */
  volatile List<String> names = List.of();

  private final String target;
  private final String query;
  private final byte[] body;

  private WebCall(
      String method,
      String target,
      String path,
      List<String> segments,
      String query,
      Function<String, @Nullable String> headers,
      byte[] body) {
    super(method, path, query, body, headers);
    this.target = target;
    this.segments = segments;
    this.query = query;
    this.body = body;
  }

  static WebCall of(
      String method, String sent, Function<String, @Nullable String> headers, byte[] body) {
    String target = withoutOrigin(sent);
    var parts = new QueryStringDecoder(target);
    String raw = parts.rawPath();
    // With invalid bytes, different keys would become equal.
    if (BAD_ESCAPE.matcher(raw).find() || parts.path().indexOf(NOT_UTF_8) >= 0) {
      return new WebCall(method, target, raw, List.of(), parts.rawQuery(), headers, body);
    }
    List<String> segments = Arrays.asList(raw.split("/", -1));
    segments.replaceAll(each -> new QueryStringDecoder(each).path());
    segments.set(0, method + " " + segments.get(0)); // A method may contain %, but has no escapes.
    String path = ESCAPED_SLASH.matcher(raw).find() ? raw : parts.path();
    return new WebCall(method, target, path, segments, parts.rawQuery(), headers, body);
  }

  /** Removes the scheme and the host, which a caller may send before the path. */
  static String withoutOrigin(String target) {
    return ORIGIN.matcher(target).replaceFirst("");
  }

  /** {@return the method, such as {@code GET}} */
  public String method() {
    return toString().split(" ", 2)[0];
  }

  /** {@return the path and the query, as they were sent} */
  public String target() {
    return target;
  }

  /**
   * {@return the decoded value of a parameter in the path, in which %2F has become a slash}
   *
   * @param name the name that stands in the route's braces
   */
  public String path(String name) {
    if (!names.contains(name)) {
      throw new IllegalArgumentException("the route has no parameter {" + name + "}");
    }
    return segments.get(names.indexOf(name));
  }

  /**
   * {@return the first decoded value of a parameter in the query}
   *
   * @param name the name of the parameter
   */
  public Optional<String> query(String name) {
    if (BAD_ESCAPE.matcher(query).find()) {
      throw new BadRequestException("The query '" + query + "' needs two hex digits after each %.");
    }
    var all = new QueryStringDecoder(query, UTF_8, false, Integer.MAX_VALUE, true).parameters();
    Optional<String> value = all.getOrDefault(name, List.of()).stream().findFirst();
    if (value.orElse("").indexOf(NOT_UTF_8) >= 0) {
      throw new BadRequestException("The parameter '" + name + "' of the query must be in UTF-8.");
    }
    return value;
  }

  /** {@return a copy of the body, which may be empty} */
  public byte[] body() {
    return body.clone();
  }

  /**
   * Reads the body as JSON. Only a component of the type {@code Optional} may be missing or null.
   * An unknown or repeated field and a value of another type are refused, too. To validate further,
   * throw an {@code IllegalArgumentException} in the record's constructor. The caller then gets its
   * message.
   *
   * @param type usually a record that only the web uses
   * @param <T> that type
   * @return the value
   */
  public <T> T json(Class<T> type) {
    return WebJson.read(body, type);
  }
}
