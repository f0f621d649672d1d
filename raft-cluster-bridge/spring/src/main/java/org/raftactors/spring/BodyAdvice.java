package org.raftactors.spring;

import jakarta.servlet.http.HttpServletRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.lang.reflect.Type;
import java.util.Set;
import org.raftactors.cluster.RaftClient;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.RequestPart;
import org.springframework.web.servlet.mvc.method.annotation.RequestBodyAdviceAdapter;

/**
 * Keeps the beginning of a body that may become the content of an id. It bounds and checks only the
 * bodies for controllers of the node, so the application's other controllers work as before.
 */
@ControllerAdvice
final class BodyAdvice extends RequestBodyAdviceAdapter {

  private static final ClassValue<Boolean> OF_NODE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> controller) {
          return Set.of(RaftHttp.class, RaftClient.class).stream()
              .anyMatch(type -> ReflectionUtils.findField(controller, null, type) != null);
        }
      };

  private final int maxBytes;

  BodyAdvice(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Tells whether a controller has a field of the type {@link RaftHttp} or {@link RaftClient}. */
  static boolean isOfNode(Class<?> controller) {
    return OF_NODE.get(controller);
  }

  /** Reads one byte more than a body may have, so that {@link #bounded} recognizes a larger one. */
  byte[] read(InputStream body) throws IOException {
    return body.readNBytes(maxBytes + 1);
  }

  byte[] bounded(byte[] body) {
    requireLength(body.length);
    return body;
  }

  void requireLength(long bytes) {
    if (bytes > maxBytes) {
      String rule = " bytes, as raft-actors.spring.max-body-bytes says.";
      throw new Requests.Refusal(413, "The body must have at most " + maxBytes + rule);
    }
  }

  @Override
  public boolean supports(
      MethodParameter parameter, Type type, Class<? extends HttpMessageConverter<?>> converter) {
    return true;
  }

  @Override
  public HttpInputMessage beforeBodyRead(
      HttpInputMessage message,
      MethodParameter parameter,
      Type type,
      Class<? extends HttpMessageConverter<?>> converter)
      throws IOException {
    HttpServletRequest servlet = Requests.servlet();
    boolean isOfNode = isOfNode(parameter.getContainingClass());
    if (servlet == null
        || parameter.hasParameterAnnotation(RequestPart.class)
        || (!isOfNode && servlet.getHeader(Requests.ID) == null)) {
      return message;
    }
    requireLength(isOfNode ? servlet.getContentLengthLong() : 0);
    InputStream rest = message.getBody();
    byte[] kept = isOfNode ? bounded(read(rest)) : read(rest);
    servlet.setAttribute(Requests.BODY, kept);
    InputStream whole = new SequenceInputStream(new ByteArrayInputStream(kept), rest);
    return new HttpInputMessage() {
      @Override
      public InputStream getBody() {
        return whole;
      }

      @Override
      public HttpHeaders getHeaders() {
        return message.getHeaders();
      }
    };
  }

  @Override
  public Object afterBodyRead(
      Object body,
      HttpInputMessage message,
      MethodParameter parameter,
      Type type,
      Class<? extends HttpMessageConverter<?>> converter) {
    HttpServletRequest servlet = Requests.servlet();
    if (servlet != null
        && isOfNode(parameter.getContainingClass())
        && servlet.getAttribute(Requests.BODY) instanceof byte[] json) {
      JsonFields.requireAll(body, json);
    }
    return body;
  }
}
