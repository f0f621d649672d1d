package org.raftactors.spring;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.WebRequest;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Turns a status of success into 500 unless the request {@linkplain WebRequest#allows allows} it,
 * and adds the default headers to the replies of the node. It looks at each call that can send the
 * status, and when a request ends without one. It never waits for a write, because a functional
 * route sends its body on a thread of the client.
 */
final class SuccessGuard extends OncePerRequestFilter {

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(SuccessGuard.class));
  private final Supplier<BodyAdvice> bodies;

  /** The web server makes its filters, and would hide the exit code of a wrong setting. */
  SuccessGuard(ObjectProvider<BodyAdvice> bodies) {
    this.bodies = SingletonSupplier.of(bodies::getObject);
  }

  @Override
  protected boolean shouldNotFilterAsyncDispatch() {
    return false;
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    var guarded = new Guarded(request, response);
    boolean hasId = request.getHeader(Requests.ID) != null;
    chain.doFilter(hasId ? new KeptBody(request, bodies.get()) : request, guarded);
    if (!request.isAsyncStarted()) {
      guarded.beginBody();
    }
  }

  static void addHeaders(HttpServletResponse response) {
    if (!response.containsHeader("Cache-Control")) {
      response.setHeader("Cache-Control", "no-store");
    }
    if (!response.containsHeader("X-Content-Type-Options")) {
      response.setHeader("X-Content-Type-Options", "nosniff");
    }
  }

  private final class Guarded extends HttpServletResponseWrapper {
    private final HttpServletRequest request;
    private volatile boolean hasBody;

    Guarded(HttpServletRequest request, HttpServletResponse response) {
      super(response);
      this.request = request;
    }

    @Override
    public ServletOutputStream getOutputStream() throws IOException {
      beginBody();
      return super.getOutputStream();
    }

    @Override
    public PrintWriter getWriter() throws IOException {
      beginBody();
      return super.getWriter();
    }

    @Override
    public void flushBuffer() throws IOException {
      beginBody();
      super.flushBuffer();
    }

    /** Before the body, a write may still be committed in time. */
    @Override
    public void setStatus(int status) {
      super.setStatus(hasBody ? checked(status) : status);
    }

    @Override
    public void sendError(int status) throws IOException {
      super.sendError(checked(status));
    }

    @Override
    public void sendError(int status, @Nullable String reason) throws IOException {
      int allowed = checked(status);
      super.sendError(allowed, allowed == status ? reason : null);
    }

    @Override
    public void sendRedirect(String location) throws IOException {
      if (checked(SC_FOUND) == SC_FOUND) {
        super.sendRedirect(location);
      } else {
        super.sendError(500);
      }
    }

    /** This method and the next two override those of Servlet 6.1, and are not called before it. */
    @SuppressWarnings({"UnusedMethod", "EffectivelyPrivate"})
    public void sendRedirect(String location, int status) throws IOException {
      sendRedirect(location, status, true);
    }

    @SuppressWarnings({"UnusedMethod", "EffectivelyPrivate"})
    public void sendRedirect(String location, boolean clearsBuffer) throws IOException {
      sendRedirect(location, SC_FOUND, clearsBuffer);
    }

    @SuppressWarnings("EffectivelyPrivate")
    public void sendRedirect(String location, int status, boolean clearsBuffer) throws IOException {
      if (checked(status) != status) {
        super.sendError(500);
        return;
      }
      Class<?>[] types = {String.class, int.class, boolean.class};
      var method = ClassUtils.getMethod(HttpServletResponse.class, "sendRedirect", types);
      ReflectionUtils.invokeMethod(method, getResponse(), location, status, clearsBuffer);
    }

    void beginBody() {
      hasBody = true;
      int allowed = checked(getStatus());
      if (allowed != getStatus()) {
        super.setStatus(allowed);
      }
      if (request.getAttribute(Requests.REQUEST) != null
          || request.getAttribute(Requests.REPLIED) != null) {
        addHeaders(this);
      }
    }

    private int checked(int status) {
      if (request.getAttribute(Requests.REQUEST) instanceof WebRequest web && !web.allows(status)) {
        log.warn("{} fails, as it ignores a write's reply. Return RaftHttp's stage", web);
        return 500;
      }
      return status;
    }
  }
}
