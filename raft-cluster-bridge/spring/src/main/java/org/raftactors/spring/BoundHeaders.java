package org.raftactors.spring;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.annotation.CookieValue;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.context.request.RequestScope;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.util.WebUtils;

/** Finds the headers and cookies that the method of a controller takes as parameters. */
final class BoundHeaders {

  /** Spring keeps a context of evaluation for each instance of a scope. */
  private static final RequestScope SCOPE = new RequestScope();

  private BoundHeaders() {}

  /**
   * Returns the values that the caller has sent. The name of a cookie gets a prefix with a blank,
   * which no header has. Part of the stored format, because these texts decide a fingerprint.
   */
  static Map<String, String> of(HttpServletRequest servlet, @Nullable ApplicationContext context) {
    Map<String, String> bound = new HashMap<>();
    Object handler = servlet.getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE);
    if (handler instanceof HandlerMethod method) {
      for (MethodParameter parameter : method.getMethodParameters()) {
        RequestHeader header = parameter.getParameterAnnotation(RequestHeader.class);
        CookieValue cookie = parameter.getParameterAnnotation(CookieValue.class);
        if (header != null) {
          String name = name(header.name(), parameter, context);
          List<String> values = Collections.list(servlet.getHeaders(name));
          if (!values.isEmpty()) {
            bound.put(name, String.join(",", values));
          }
        } else if (cookie != null) {
          Cookie sent = WebUtils.getCookie(servlet, name(cookie.name(), parameter, context));
          if (sent != null) {
            bound.put("cookie " + sent.getName(), sent.getValue());
          }
        }
      }
    }
    return bound;
  }

  /** Resolves placeholders and expressions, as Spring has done for the parameter. */
  private static String name(
      String annotated, MethodParameter parameter, @Nullable ApplicationContext context) {
    String name = annotated.isEmpty() ? parameter.getParameter().getName() : annotated;
    if (context instanceof ConfigurableApplicationContext configurable) {
      var beans = configurable.getBeanFactory();
      var expressions = beans.getBeanExpressionResolver();
      String text = beans.resolveEmbeddedValue(name);
      var scope = new BeanExpressionContext(beans, SCOPE);
      return String.valueOf(expressions == null ? text : expressions.evaluate(text, scope));
    }
    return name;
  }
}
