package org.raftactors.spring;

import jakarta.servlet.DispatcherType;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.springframework.core.Ordered;
import org.springframework.http.HttpEntity;
import org.springframework.web.HttpRequestHandler;
import org.springframework.web.context.request.async.WebAsyncUtils;
import org.springframework.web.servlet.AsyncHandlerInterceptor;
import org.springframework.web.servlet.HandlerExecutionChain;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.servlet.support.RequestContextUtils;

/**
 * Keeps interceptors from refusing the answer to a write. When a route's stage completes, Spring
 * dispatches the request again, and only sends the result. The first pass has admitted the request,
 * and a refusal would now tell the caller that an applied write was not applied.
 *
 * <p>The interceptors still run, because they may prepare the thread that writes the answer.
 */
final class SecondPass implements HandlerMapping, Ordered {

  private static final HandlerInterceptor NONE = new HandlerInterceptor() {};
  private static final HttpRequestHandler NO_PAGE = (request, response) -> {};

  /** The other mappings by a context and the time of its refresh, since sorting them is slow. */
  private final Map<List<Object>, List<HandlerMapping>> mappings = new ConcurrentHashMap<>();

  /** Tells whether this dispatch only sends the result of a route that has begun a write. */
  static boolean answersWrite(HttpServletRequest request) {
    if (request.getDispatcherType() != DispatcherType.ASYNC) {
      return false;
    }
    var async = WebAsyncUtils.getAsyncManager(request);
    Object result = async.getConcurrentResult();
    Object outcome = result instanceof HttpEntity<?> wrapper ? wrapper.getBody() : result;
    return outcome instanceof ProposalResult
        || (async.hasConcurrentResult()
            && request.getAttribute(Requests.REQUEST) instanceof Requests.Current current
            && current.hasWrite);
  }

  @Override
  public @Nullable HandlerExecutionChain getHandler(HttpServletRequest request) throws Exception {
    if (request.getAttribute(MutedResponse.MUTED) != null) {
      // A refusal forwards to a page. That would take the result, and the route would write again.
      return new HandlerExecutionChain(NO_PAGE);
    }
    for (HandlerMapping mapping :
        answersWrite(request) ? others(request) : List.<HandlerMapping>of()) {
      HandlerExecutionChain found = mapping.getHandler(request);
      if (found != null) {
        var interceptors = found.getInterceptorList().stream().map(Admitting::new);
        return new HandlerExecutionChain(
            found.getHandler(), interceptors.toArray(HandlerInterceptor[]::new));
      }
    }
    return null;
  }

  /** Each of an application's dispatcher servlets can have a context with its own mappings. */
  private List<HandlerMapping> others(HttpServletRequest request) {
    var context = Objects.requireNonNull(RequestContextUtils.findWebApplicationContext(request));
    return mappings.computeIfAbsent(
        List.of(context, context.getStartupDate()),
        any ->
            context
                .getBeanProvider(HandlerMapping.class)
                .orderedStream()
                .filter(it -> !equals(it))
                .toList());
  }

  /** Ignores one interceptor's refusal. As in Spring, that interceptor gets no further calls. */
  private static final class Admitting implements AsyncHandlerInterceptor {
    private HandlerInterceptor own;

    Admitting(HandlerInterceptor own) {
      this.own = own;
    }

    @Override
    public boolean preHandle(
        HttpServletRequest request, HttpServletResponse response, Object route) {
      var muted = new MutedResponse(request, response);
      try {
        own = own.preHandle(request, muted, route) ? own : NONE;
      } catch (Exception refusal) {
        own = NONE;
      }
      muted.open();
      return true;
    }

    @Override
    public void postHandle(
        HttpServletRequest request,
        HttpServletResponse response,
        Object route,
        @Nullable ModelAndView view)
        throws Exception {
      own.postHandle(request, response, route, view);
    }

    @Override
    public void afterCompletion(
        HttpServletRequest request,
        HttpServletResponse response,
        Object route,
        @Nullable Exception failure)
        throws Exception {
      own.afterCompletion(request, response, route, failure);
    }

    @Override
    public void afterConcurrentHandlingStarted(
        HttpServletRequest request, HttpServletResponse response, Object route) throws Exception {
      if (own instanceof AsyncHandlerInterceptor async) {
        async.afterConcurrentHandlingStarted(request, response, route);
      }
    }
  }

  /** Spring Security asks whether all mappings do so, and this one must not change the answer. */
  @Override
  public boolean usesPathPatterns() {
    return true;
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }
}
