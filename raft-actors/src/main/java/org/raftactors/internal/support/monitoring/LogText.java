package org.raftactors.internal.support.monitoring;

import com.typesafe.config.ConfigException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.StorageFailure;
import org.raftactors.codec.CodecException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes text and exceptions of others fit for the log.
 *
 * <p>The message of an exception from the application's codecs, {@code apply}, {@code query},
 * {@code restore} or view of a snapshot could quote its data, so only the class and the stack trace
 * are logged. An I/O error during the writing of a snapshot keeps its message, and so do the
 * library's own exceptions that quote no data.
 */
public final class LogText {

  /** At TRACE, messages of the application's exceptions are logged. */
  private static final Logger payloads = LoggerFactory.getLogger("org.raftactors.payloads");

  private static final String HINT =
      " (its message may quote your data, and is logged only if the logger %s is at TRACE)"
          .formatted(payloads.getName());

  private static final String QUOTE = " [in full: ";

  /** More than any chain of causes has, so that a cycle ends. */
  private static final int MAX_DEPTH = 20;

  /** Stands for an exception: it has its stack trace, and names its class in the message. */
  private static final class Redacted extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String originalClass;

    Redacted(Throwable original, @Nullable Throwable cause) {
      super(textOf(original), cause);
      this.originalClass = className(original);
      setStackTrace(original.getStackTrace());
    }
  }

  /** Prints like the exception for which it stands, but with another message. */
  private static final class Copy extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String originalClass;

    Copy(Throwable original, @Nullable String message, @Nullable Throwable cause) {
      super(message, cause);
      this.originalClass = original.getClass().getName();
      setStackTrace(original.getStackTrace());
    }

    @Override
    @SuppressWarnings("OverrideThrowableToString") // The message alone must not name the class.
    public String toString() {
      return getMessage() == null ? originalClass : originalClass + ": " + getMessage();
    }
  }

  private LogText() {}

  /**
   * Escapes what could end a line or steer a terminal.
   *
   * @param text any text
   * @return the text, with Java's Unicode escapes for control and formatting characters
   */
  public static String escape(String text) {
    StringBuilder escaped = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (Character.getType(c)) {
        case Character.CONTROL,
            Character.FORMAT,
            Character.LINE_SEPARATOR,
            Character.PARAGRAPH_SEPARATOR ->
            escaped.append("\\u%04x".formatted((int) c));
        default -> escaped.append(c);
      }
    }
    return escaped.toString();
  }

  /**
   * Quotes a key, a name or an id, so that different ones look different in every locale.
   *
   * @param key any text
   * @return a {@link ShellWord} with its own quotation marks
   */
  public static String key(String key) {
    return ShellWord.quoted(key);
  }

  /**
   * Removes the messages from an exception of a state machine or a codec: they may quote a payload.
   *
   * @param failure the exception
   * @return classes and stack traces of it and its causes; itself if the logger {@code
   *     org.raftactors.payloads} is at TRACE, or if the library has written all its messages
   */
  public static Throwable redact(Throwable failure) {
    return payloads.isTraceEnabled() ? failure : redact(failure, MAX_DEPTH);
  }

  /** The exceptions of an application's database may quote rows. Those of the state store don't. */
  static StorageFailure redactCause(StorageFailure failure) {
    Throwable cause = failure.getCause();
    if (cause == null || OwnMessages.author(failure).startsWith("state.")) {
      return failure;
    }
    var shown = new StorageFailure(String.valueOf(failure.getMessage()), redact(cause));
    shown.setStackTrace(failure.getStackTrace());
    return shown;
  }

  private static Throwable redact(Throwable failure, int depth) {
    Throwable cause = failure.getCause();
    Throwable shown = cause == null || depth == 0 ? null : redact(cause, depth - 1);
    boolean isHarmless =
        Objects.equals(shown, cause)
            && !(cause instanceof Redacted)
            && failure.getSuppressed().length == 0
            && OwnMessages.quotesNoData(failure);
    return isHarmless ? failure : new Redacted(failure, shown);
  }

  /**
   * Describes an exception of the application for a status, which only operators can read.
   *
   * @param failure the exception
   * @return a text from which {@link #withoutQuotes} can remove the exception's message
   */
  public static String quote(Throwable failure) {
    return redact(failure, MAX_DEPTH) instanceof Redacted
        ? rootClass(failure) + QUOTE + withoutSecrets(failure.toString()) + "]"
        : failure.toString();
  }

  /**
   * Makes the text of a status fit for the log and for callers without a token.
   *
   * @param text may contain results of {@link #quote}
   * @return the text up to the first message. The rest goes, too, because a message can contain
   *     anything that might mark its end.
   */
  public static String withoutQuotes(String text) {
    int start = text.indexOf(QUOTE);
    return start < 0 ? text : text.substring(0, start);
  }

  /**
   * Removes the credentials that other programs take in URLs, such as those of buckets or of JDBC.
   *
   * @param text a URL, or a message that may have some
   * @return the text with {@code ***} in place of users, passwords and secret parameters
   */
  public static String withoutSecrets(String text) {
    return text.replaceAll("(?<!pekko)://([^/:@?\\s\\[]*:(\\S*|\\D[^@]*)|[^/?\\s]*)@", "://***@")
        .replaceAll("(jdbc:oracle:\\w+:)[^@\\s]+@", "$1***@")
        .replaceAll(
            "(?i)([?&;][\\w.-]*(secret|token|passw|pwd|signature|credential)[\\w.-]*=).*?(?=&|'?,?(\\s|$))",
            "$1***");
  }

  /**
   * Removes the credentials of URLs, and what a syntax error quotes from a file of settings.
   *
   * @param failure an exception of another library
   * @return itself if it has nothing of that kind, and otherwise a copy of it and its causes
   */
  public static Throwable withoutSecrets(Throwable failure) {
    return withoutSecrets(failure, MAX_DEPTH);
  }

  private static Throwable withoutSecrets(Throwable failure, int depth) {
    Throwable cause = failure.getCause();
    Throwable shown = cause == null || depth == 0 ? null : withoutSecrets(cause, depth - 1);
    String message = failure.getMessage();
    if (failure instanceof ConfigException error && quotesSettings(error)) {
      String text =
          ": the settings have a syntax error in or before this line, which is not shown because it"
              + " may hold a secret. Check the braces and each =, and put values in double quotes";
      return new Copy(failure, error.origin().description() + text, null);
    }
    String safe = message == null ? null : withoutSecrets(message);
    boolean isHarmless =
        Objects.equals(safe, message)
            && Objects.equals(shown, cause)
            && Stream.of(failure.getSuppressed())
                .allMatch(each -> depth > 0 && withoutSecrets(each, 0).equals(each));
    return isHarmless ? failure : new Copy(failure, safe, shown);
  }

  private static boolean quotesSettings(ConfigException error) {
    return error.origin() != null
        && (error.getClass() == ConfigException.Parse.class
            || String.valueOf(error.getMessage()).contains("Cannot concatenate"));
  }

  /**
   * Names the root cause of an exception.
   *
   * @param failure the exception
   * @return the class of its last cause
   */
  public static String rootClass(Throwable failure) {
    Throwable root = failure;
    for (int depth = 0; depth < MAX_DEPTH && root.getCause() != null; depth++) {
      root = root.getCause();
    }
    return className(root);
  }

  private static String textOf(Throwable failure) {
    if (failure instanceof CodecException codec) {
      return className(failure) + ": " + codec.advice();
    }
    return failure instanceof Redacted
        ? String.valueOf(failure.getMessage())
        : className(failure) + HINT;
  }

  /**
   * Keeps a key out of the log, because it may be personal data.
   *
   * @param key any text
   * @return the quoted key if the logger of payloads is at TRACE, and otherwise words that say so
   */
  public static String redactKey(String key) {
    return payloads.isTraceEnabled()
        ? key(key)
        : "logged only if " + payloads.getName() + " is at TRACE";
  }

  private static String className(Throwable failure) {
    return failure instanceof Redacted redacted
        ? redacted.originalClass
        : failure.getClass().getName();
  }
}
