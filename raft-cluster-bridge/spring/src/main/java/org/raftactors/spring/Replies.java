package org.raftactors.spring;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ReadResult;
import org.raftactors.cluster.RequestIdReusedException;
import org.raftactors.cluster.WebReply;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.http.HttpEntity;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.HttpMessageConversionException;
import org.springframework.http.converter.HttpMessageNotReadableException;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.context.request.async.AsyncRequestTimeoutException;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.method.support.AsyncHandlerMethodReturnValueHandler;
import org.springframework.web.method.support.HandlerMethodReturnValueHandler;
import org.springframework.web.method.support.ModelAndViewContainer;
import org.springframework.web.servlet.HandlerExceptionResolver;
import org.springframework.web.servlet.ModelAndView;
import org.springframework.web.util.DisconnectedClientHelper;

/** Sends the replies and outcomes that controllers return, and the failures that concern a node. */
final class Replies implements AsyncHandlerMethodReturnValueHandler, HandlerExceptionResolver {

  private static final String TEXT = "text/plain;charset=UTF-8";

  private final Supplier<HandlerMethodReturnValueHandler> entities;

  /** Takes Spring's handler of a {@link ResponseEntity}, which uses the application's mapper. */
  Replies(Supplier<HandlerMethodReturnValueHandler> entities) {
    this.entities = entities;
  }

  @Override
  public boolean supportsReturnType(MethodParameter type) {
    return isOutcome(type.getParameterType())
        || HttpEntity.class.isAssignableFrom(type.getParameterType());
  }

  private static boolean isOutcome(Class<?> returned) {
    return returned == WebReply.class
        || ProposalResult.class.isAssignableFrom(returned)
        || ReadResult.class.isAssignableFrom(returned);
  }

  /** Only this answer puts a handler before Spring's own, which would send any value with 200. */
  @Override
  public boolean isAsyncReturnValue(@Nullable Object value, MethodParameter type) {
    Object outcome = value instanceof HttpEntity<?> wrapper ? wrapper.getBody() : value;
    return outcome != null && isOutcome(outcome.getClass());
  }

  @Override
  public void handleReturnValue(
      @Nullable Object returned,
      MethodParameter type,
      ModelAndViewContainer container,
      NativeWebRequest request)
      throws Exception {
    request.setAttribute(Requests.REPLIED, true, NativeWebRequest.SCOPE_REQUEST);
    HttpEntity<?> wrapper =
        returned instanceof HttpEntity<?> own
            ? own
            : new HttpEntity<>(
                Objects.requireNonNull(returned, "the controller has returned no reply"));
    Object value = wrapper.getBody();
    WebReply reply;
    if (value instanceof ProposalResult<?> write) {
      reply = WebReply.ofWrite(write, RaftHttp::ok);
    } else if (value instanceof ReadResult<?> read) {
      reply = WebReply.ofRead(read, RaftHttp::ok);
    } else {
      reply = (WebReply) Objects.requireNonNull(value, "the controller has returned no reply");
    }
    int chosen = // The response has the status of a method's @ResponseStatus.
        wrapper instanceof ResponseEntity<?> own
            ? own.getStatusCode().value()
            : Objects.requireNonNull(request.getNativeResponse(HttpServletResponse.class))
                .getStatus();
    var entity = ResponseEntity.status(reply.status() == 200 ? chosen : reply.status());
    reply.headers().forEach(entity::header);
    // With a type, Spring does not negotiate, and so never answers an applied write with 406.
    if (reply.headers().keySet().stream().noneMatch("Content-Type"::equalsIgnoreCase)) {
      String other = reply.body() instanceof byte[] ? "octet-stream" : "json";
      entity.header("Content-Type", reply.body() instanceof String ? TEXT : "application/" + other);
    }
    if (reply.status() < 300) { // The controller has chosen its status and headers for a success.
      entity.headers(wrapper.getHeaders());
    }
    // Spring HATEOAS puts one handler before all others, which chooses among them by the type.
    var answer = entity.body(reply.body());
    var method =
        new AnnotatedMethod(Objects.requireNonNull(type.getMethod())) {
          @Override
          protected Class<?> getContainingClass() {
            return type.getContainingClass();
          }
        };
    var ofAnswer = returned instanceof ResponseEntity ? type : method.getReturnValueType(answer);
    entities.get().handleReturnValue(answer, ofAnswer, container, request);
  }

  @Override
  public @Nullable ModelAndView resolveException(
      HttpServletRequest request,
      HttpServletResponse response,
      @Nullable Object handler,
      Exception failure) {
    boolean isOfNode = isOfNode(request, handler);
    if (failure instanceof Requests.Refusal refusal) {
      return send(response, refusal.status, refusal.getMessage());
    } else if (failure instanceof RequestIdReusedException) {
      return send(response, 422, "This " + Requests.ID + " was used for another request.");
    } else if (isOfNode && failure instanceof HttpMessageNotReadableException) {
      return send(response, 400, JsonFields.describe(failure));
    } else if (isOfNode
        && failure.getClass() == HttpMessageConversionException.class
        && request.getAttribute(Requests.BODY) instanceof byte[] json) {
      // Jackson takes a field that is repeated at the end for a fault of the record.
      return JsonFields.describeRepeated(json).map(text -> send(response, 400, text)).orElse(null);
    } else if (isOfNode && failure instanceof AsyncRequestTimeoutException) {
      // Spring would answer 503, although a write may still be applied.
      return send(response, 504, "Unknown: there is no outcome yet. Retry with the same id.");
    } else if (isOfNode && DisconnectedClientHelper.isClientDisconnectedException(failure)) {
      response.setStatus(500); // Spring 6 would answer 200, even if another connection has broken.
    }
    return null;
  }

  static boolean isOfNode(HttpServletRequest request, @Nullable Object handler) {
    return request.getAttribute(Requests.REQUEST) != null
        || (handler instanceof HandlerMethod method && BodyAdvice.isOfNode(method.getBeanType()));
  }

  private static @Nullable ModelAndView send(
      HttpServletResponse response, int status, @Nullable String text) {
    if (response.isCommitted()) {
      return null;
    }
    response.setStatus(status);
    response.setContentType(TEXT);
    SuccessGuard.addHeaders(response);
    try {
      response.getOutputStream().write(String.valueOf(text).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new ModelAndView();
  }
}
