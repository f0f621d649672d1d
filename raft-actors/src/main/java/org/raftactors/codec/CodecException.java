package org.raftactors.codec;

import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A value cannot be written, cannot be read, or would arrive changed or at the wrong key. The
 * advice names classes, fields and the remedy, but never a value, so logs and rejections may show
 * it. The message and the cause may quote data.
 */
@InternalApi
public final class CodecException extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  private final String advice;

  public CodecException(String advice) {
    this(advice, advice, null);
  }

  public CodecException(String advice, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.advice = advice;
  }

  /** Finds the advice in an exception or its causes. */
  public static Optional<String> adviceIn(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(20) // Causes can form a cycle.
        .filter(CodecException.class::isInstance)
        .map(cause -> ((CodecException) cause).advice)
        .findFirst();
  }

  /** Shortens an advice for a rejection, of which only 400 bytes reach another process. */
  public static String withSimpleNames(String advice) {
    return advice.replaceAll("\\b([a-z]\\w*\\.)+(\\w+\\$)*(?=[A-Z])", "");
  }

  public String advice() {
    return advice;
  }
}
