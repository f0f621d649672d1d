package org.raftactors.spring;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Set;
import org.springframework.web.util.ContentCachingResponseWrapper;

/**
 * Drops the status, the headers and the body until it is opened, so that a refusal in the {@link
 * SecondPass} leaves no trace. The first pass has already set its headers.
 */
final class MutedResponse extends HttpServletResponseWrapper {

  /** Marks a request while its response is muted. */
  static final String MUTED = MutedResponse.class.getName();

  private static final Set<Class<?>> WRITING = Set.of(void.class, ServletOutputStream.class);

  private final ServletRequest request;
  private final HttpServletResponse real;
  private boolean isOpen;
  private boolean isForwarded;

  MutedResponse(ServletRequest request, HttpServletResponse real) {
    super(unchangeable(real));
    this.request = request;
    this.real = real;
    request.setAttribute(MUTED, true);
  }

  private static HttpServletResponse unchangeable(HttpServletResponse response) {
    InvocationHandler onlyReads =
        (proxy, method, arguments) ->
            WRITING.contains(method.getReturnType()) ? null : method.invoke(response, arguments);
    Class<?>[] types = {HttpServletResponse.class};
    Object reader = Proxy.newProxyInstance(types[0].getClassLoader(), types, onlyReads);
    return new ContentCachingResponseWrapper((HttpServletResponse) reader);
  }

  void open() {
    isOpen = true;
    setResponse(real);
    request.removeAttribute(MUTED);
  }

  boolean isOpen() {
    return isOpen;
  }

  /** A forward begins with this call, and may end by closing the response that it finds inside. */
  @Override
  public void resetBuffer() {
    isForwarded = true;
    super.resetBuffer();
  }

  /** A filter may look for the wrapper that it has added in the first pass. */
  @Override
  public ServletResponse getResponse() {
    return isOpen || isForwarded ? super.getResponse() : real;
  }
}
