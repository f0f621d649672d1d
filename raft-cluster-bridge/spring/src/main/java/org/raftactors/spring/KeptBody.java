package org.raftactors.spring;

import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.function.HandlerFunction;

/**
 * A request with an id, whose body a route can read after {@link RaftHttp}. A functional route can
 * also read it first, because Spring calls {@link BodyAdvice} only for controllers.
 */
final class KeptBody extends HttpServletRequestWrapper {

  /** Marks a request whose body {@link RaftHttp} reads from the stream. */
  static final String WANTED = KeptBody.class.getName() + ".wanted";

  private final BodyAdvice bodies;
  private @Nullable ServletInputStream whole;

  KeptBody(HttpServletRequest request, BodyAdvice bodies) {
    super(request);
    this.bodies = bodies;
  }

  @Override
  public ServletInputStream getInputStream() throws IOException {
    ServletInputStream rest = super.getInputStream();
    Object route = getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE);
    if (whole == null && (route instanceof HandlerFunction || getAttribute(WANTED) != null)) {
      byte[] kept = bodies.read(rest);
      setAttribute(Requests.BODY, kept);
      whole = new Whole(new ByteArrayInputStream(kept), rest);
    }
    return whole == null ? rest : whole;
  }

  private static final class Whole extends ServletInputStream {
    private final ByteArrayInputStream kept;
    private final ServletInputStream rest;

    Whole(ByteArrayInputStream kept, ServletInputStream rest) {
      this.kept = kept;
      this.rest = rest;
    }

    @Override
    public int read() throws IOException {
      return (kept.available() > 0 ? kept : rest).read();
    }

    @Override
    public int read(byte[] target, int start, int length) throws IOException {
      return (kept.available() > 0 ? kept : rest).read(target, start, length);
    }

    @Override
    public boolean isFinished() {
      return kept.available() == 0 && rest.isFinished();
    }

    @Override
    public boolean isReady() {
      return kept.available() > 0 || rest.isReady();
    }

    @Override
    public void setReadListener(ReadListener listener) {
      rest.setReadListener(listener);
    }
  }
}
