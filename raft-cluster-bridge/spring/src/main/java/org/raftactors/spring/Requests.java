package org.raftactors.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.security.Principal;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.WebRequest;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.StringUtils;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.DeferredResultProcessingInterceptor;
import org.springframework.web.context.request.async.WebAsyncUtils;
import org.springframework.web.servlet.DispatcherServlet;
import org.springframework.web.servlet.config.annotation.DelegatingWebMvcConfiguration;
import org.springframework.web.servlet.support.RequestContextUtils;
import org.springframework.web.util.UriUtils;

/** Turns a servlet's request into a {@link WebRequest}. That and the body are its attributes. */
final class Requests {

  static final String ID = "Idempotency-Key";
  static final String BODY = Requests.class.getName() + ".body";
  static final String REQUEST = Requests.class.getName() + ".request";

  /** Marks a request that {@link Replies} has answered. */
  static final String REPLIED = Requests.class.getName() + ".replied";

  /** Ends a request before anything is proposed. */
  static final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final int status;

    Refusal(int status, String reason) {
      super(reason);
      this.status = status;
    }
  }

  /** A request that notes whether its route has begun a write. */
  static final class Current extends WebRequest {
    private final @Nullable String session;
    volatile boolean hasWrite;

    private Current(HttpServletRequest servlet, byte[] body, Map<String, String> bound) {
      super(
          servlet.getMethod(),
          UriUtils.decode(servlet.getRequestURI(), UTF_8),
          Objects.requireNonNullElse(servlet.getQueryString(), ""),
          body,
          headers(servlet, bound)::get);
      bound.keySet().forEach(this::header); // Spring has read these for the controller.
      this.session = servlet.getRequestedSessionId();
    }

    @Override
    protected Optional<String> session() {
      return Optional.ofNullable(session);
    }

    Current writing() {
      hasWrite = true;
      return this;
    }
  }

  private Requests() {}

  static @Nullable HttpServletRequest servlet() {
    return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current
        ? current.getRequest()
        : null;
  }

  static Current current() {
    HttpServletRequest servlet = servlet();
    if (servlet == null) {
      throw new IllegalStateException(
          "This thread has no request of Spring MVC. Call RaftHttp.forRequest() in the controller's"
              + " method and use its result in later stages, or use the RaftClient");
    }
    if (servlet.getAttribute(REQUEST) instanceof Current known) {
      return known;
    }
    var context = RequestContextUtils.findWebApplicationContext(servlet);
    var configurers = DelegatingWebMvcConfiguration.class;
    if (context != null && context.getBeanProvider(configurers).getIfAvailable() == null) {
      throw new IllegalStateException( // Spring would send each reply as JSON, with 200.
          "RaftHttp needs DelegatingWebMvcConfiguration instead of WebMvcConfigurationSupport");
    }
    boolean hasId = servlet.getHeader(ID) != null;
    if (hasId
        && servlet.getAttribute(DispatcherServlet.WEB_APPLICATION_CONTEXT_ATTRIBUTE) == null) {
      throw new IllegalStateException( // The id would lack its caller, and the route its body.
          "A servlet filter cannot use RaftHttp for a request with the header "
              + ID
              + ". Call it in a controller or an interceptor, or use the RaftClient");
    }
    byte[] body = hasId ? body(servlet, context) : new byte[0];
    var request = new Current(servlet, body, BoundHeaders.of(servlet, context));
    Principal caller = servlet.getUserPrincipal();
    if (caller != null && StringUtils.hasLength(caller.getName())) {
      request.withCaller(caller.getName());
    }
    servlet.setAttribute(REQUEST, request);
    WebAsyncUtils.getAsyncManager(servlet)
        .registerDeferredResultInterceptor(
            REQUEST,
            new DeferredResultProcessingInterceptor() {
              @Override
              public <T> void afterCompletion(NativeWebRequest ended, DeferredResult<T> result) {
                request.abandon();
              }
            });
    return request;
  }

  /** The server reuses its request after the answer, so later steps must not read from it. */
  private static Map<String, @Nullable String> headers(
      HttpServletRequest servlet, Map<String, String> bound) {
    Map<String, @Nullable String> headers = new HashMap<>(bound);
    headers.put("Authorization", servlet.getHeader("Authorization"));
    headers.put("X-API-Key", servlet.getHeader("X-API-Key"));
    headers.put("Request-Timeout-Ms", servlet.getHeader("Request-Timeout-Ms"));
    headers.put("Idempotency-Until", servlet.getHeader("Idempotency-Until"));
    String first = servlet.getHeader(ID);
    if (first != null) {
      // A filter that adds the header may override only the method for its first value.
      var all = Collections.list(servlet.getHeaders(ID));
      String id = all.size() > 1 ? String.join("\n", all) : first;
      // An id has the text that @RequestHeader gives, so retries match ids that a controller has
      // made. Bytes that are not UTF-8 stay as they are, and are refused.
      boolean isUtf8 = new String(id.getBytes(ISO_8859_1), UTF_8).indexOf(0xFFFD) < 0;
      headers.put(ID, isUtf8 ? new String(id.getBytes(UTF_8), ISO_8859_1) : id);
    }
    return headers;
  }

  /** Returns the body as it was sent, or the fields of a form. It is never incomplete. */
  private static byte[] body(HttpServletRequest servlet, @Nullable BeanFactory context) {
    BodyAdvice bodies = Objects.requireNonNull(context).getBean(BodyAdvice.class);
    String type = Objects.toString(servlet.getContentType(), "").toLowerCase(Locale.ROOT);
    boolean isForm = type.startsWith("application/x-www-form-urlencoded");
    if (servlet.getAttribute(BODY) instanceof byte[] kept && (kept.length > 0 || !isForm)) {
      return bodies.bounded(kept);
    }
    if (type.startsWith("multipart/")) {
      throw new Refusal(415, "A request with the header " + ID + " cannot have several parts.");
    }
    long length = servlet.getContentLengthLong();
    bodies.requireLength(length);
    try {
      if (isForm) {
        // The server or a filter reads most forms itself, and keeps only their fields.
        byte[] fields = fields(servlet).getBytes(UTF_8);
        byte[] unread = bodies.read(servlet.getInputStream());
        return bodies.bounded(unread.length > 0 ? unread : fields);
      }
      boolean isSent = length > 0 || servlet.getHeader("Transfer-Encoding") != null;
      servlet.setAttribute(KeptBody.WANTED, true); // The route may read the body later.
      ServletInputStream stream = servlet.getInputStream();
      boolean wasRead = isSent && stream.isFinished();
      byte[] body =
          bodies.bounded(
              servlet.getAttribute(BODY) instanceof byte[] kept ? kept : bodies.read(stream));
      if (wasRead || body.length < length) {
        throw new IllegalStateException(
            "The body has been read, so RaftHttp cannot tell a retry from another request. Take the"
                + " body as a parameter with @RequestBody");
      }
      return body;
    } catch (IOException e) {
      throw new Refusal(400, "The body could not be read: " + e);
    }
  }

  /** Part of the stored format, because a partition keeps a hash of this text with each id. */
  private static String fields(HttpServletRequest servlet) {
    var text = new StringJoiner("&");
    for (var field : new TreeMap<>(servlet.getParameterMap()).entrySet()) {
      for (String value : field.getValue()) {
        text.add(UriUtils.encode(field.getKey(), UTF_8) + "=" + UriUtils.encode(value, UTF_8));
      }
    }
    return text.toString();
  }
}
