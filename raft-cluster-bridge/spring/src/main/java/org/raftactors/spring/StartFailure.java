package org.raftactors.spring;

import java.util.function.Supplier;
import org.raftactors.cluster.internal.support.storage.PassingFailure;
import org.raftactors.internal.support.monitoring.LogText;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Tells Spring Boot the exit code of a node that cannot start. The exception carries the code
 * itself, because Spring asks no bean for it if the context has failed during its creation.
 */
final class StartFailure extends RuntimeException implements ExitCodeGenerator {

  private static final long serialVersionUID = 1L;

  private final boolean mayPass;

  /** Lets Spring Boot print the message instead of all stack traces. */
  static final class Analyzer extends AbstractFailureAnalyzer<StartFailure> {
    @Override
    protected FailureAnalysis analyze(Throwable all, StartFailure failure) {
      String action =
          "Remove that cause, and start again. With --debug, the log has the stack trace.";
      return new FailureAnalysis(failure.getMessage(), action, failure);
    }
  }

  StartFailure(Throwable cause, boolean mayPass) {
    super(
        "The node cannot start: " + reasons(LogText.withoutSecrets(cause)),
        LogText.withoutSecrets(cause));
    this.mayPass = mayPass;
  }

  /** Pekko wraps some errors of the library, such as those of TLS, and omits their messages. */
  private static String reasons(Throwable failure) {
    String own = String.valueOf(failure.getMessage());
    Throwable cause = failure.getCause();
    return cause == null || own.contains(String.valueOf(cause.getMessage()))
        ? own
        : own + ": " + reasons(cause);
  }

  /** Runs a step of the start. Pekko also throws checked exceptions that it does not declare. */
  static <T> T during(Supplier<T> step) {
    try {
      return step.get();
    } catch (Exception e) {
      throw new StartFailure(e, PassingFailure.isIn(e));
    }
  }

  @Override
  public int getExitCode() {
    return mayPass ? 75 : 78;
  }
}
