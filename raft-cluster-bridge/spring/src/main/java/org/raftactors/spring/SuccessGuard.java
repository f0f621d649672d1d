package org.raftactors.spring;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import org.raftactors.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Turns a 2xx status into 500 unless every write of the request is known to be committed. It looks
 * when the body begins, and when a request ends without one. It never waits for a write, because a
 * functional route sends its body on a thread of the client.
 */
final class SuccessGuard extends OncePerRequestFilter {

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(SuccessGuard.class));

  @Override
  protected boolean shouldNotFilterAsyncDispatch() {
    return false;
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    chain.doFilter(
        request,
        new HttpServletResponseWrapper(response) {
          @Override
          public ServletOutputStream getOutputStream() throws IOException {
            return checked(request, response).getOutputStream();
          }

          @Override
          public PrintWriter getWriter() throws IOException {
            return checked(request, response).getWriter();
          }

          @Override
          public void flushBuffer() throws IOException {
            checked(request, response).flushBuffer();
          }
        });
    if (!request.isAsyncStarted()) {
      checked(request, response);
    }
  }

  private HttpServletResponse checked(HttpServletRequest request, HttpServletResponse response) {
    if (request.getAttribute(Requests.REQUEST) instanceof Requests.Current current
        && current.uncommitted().get() > 0
        && response.getStatus() / 100 == 2) {
      log.warn("{} fails, as it ignores a write's reply. Return RaftHttp's stage", current.web());
      response.setStatus(500);
    }
    return response;
  }
}
