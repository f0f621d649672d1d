package org.raftactors.spring;

import jakarta.servlet.http.Cookie;
import jakarta.servlet.http.HttpServletRequest;
import java.util.HashMap;
import java.util.Map;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.annotation.CookieValue;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerMapping;
import org.springframework.web.util.WebUtils;

/** Finds the headers and cookies that the method of a controller takes as parameters. */
final class BoundHeaders {

  private BoundHeaders() {}

  /**
   * Returns the values that the caller has sent. The name of a cookie gets a prefix with a blank,
   * which no header has. Part of the stored format, because these texts decide a fingerprint.
   */
  static Map<String, String> of(HttpServletRequest servlet) {
    Map<String, String> bound = new HashMap<>();
    Object handler = servlet.getAttribute(HandlerMapping.BEST_MATCHING_HANDLER_ATTRIBUTE);
    if (handler instanceof HandlerMethod method) {
      for (MethodParameter parameter : method.getMethodParameters()) {
        if (parameter.getParameterAnnotation(RequestHeader.class) instanceof RequestHeader header) {
          bound.computeIfAbsent(name(header.name(), parameter), servlet::getHeader);
        } else if (parameter.getParameterAnnotation(CookieValue.class) instanceof CookieValue value
            && WebUtils.getCookie(servlet, name(value.name(), parameter)) instanceof Cookie sent) {
          bound.put("cookie " + sent.getName(), sent.getValue());
        }
      }
    }
    return bound;
  }

  private static String name(String annotated, MethodParameter parameter) {
    return annotated.isEmpty() ? parameter.getParameter().getName() : annotated;
  }
}
