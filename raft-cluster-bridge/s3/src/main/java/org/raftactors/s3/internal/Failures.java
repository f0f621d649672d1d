package org.raftactors.s3.internal;

import java.io.File;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LogText;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Words the failures of requests: the object, what has happened, and what to do. The exceptions
 * have the same types as those of a directory, so callers need not know the kind of their store.
 */
final class Failures {

  static final String NO_CREDENTIALS =
      "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or give the process a role";
  static final String NO_CLIENT =
      "Set AWS_REGION or the option region, and check AWS_ENDPOINT_URL_S3 if it is set";
  static final String NO_ENCRYPTION =
      "If the server cannot encrypt, add the option encryption=off to the location";
  static final String NOT_S3 = "Check that the endpoint is the S3 interface of the server";

  /** The SDK cannot send requests in this environment. The message says what to do. */
  static final class SetupException extends RuntimeException {
    SetupException(String advice, RuntimeException cause) {
      super(advice, cause);
    }
  }

  private Failures() {}

  /** The SDK repeats the name of a token's file that it cannot read, which may be the token. */
  static SetupException noCredentials(RuntimeException cause, Map<String, String> environment) {
    String text = LogText.withoutSecrets(Objects.toString(cause.getMessage(), cause.toString()));
    for (var variable : environment.entrySet()) {
      String value = variable.getValue().strip();
      if (variable.getKey().matches("AWS_.*(SECRET|TOKEN|CREDENTIALS_FILE).*")
          && !value.isEmpty()
          && !new File(value).exists()) {
        text = text.replace(value, "$" + variable.getKey());
      }
    }
    return new SetupException(NO_CREDENTIALS, new IllegalStateException(text));
  }

  /** Returns the HTTP status of the server's refusal, or 0 for another failure. */
  static int status(@Nullable Throwable failure) {
    return failure instanceof S3Exception refusal ? refusal.statusCode() : 0;
  }

  /** Returns the error code of the server's refusal, or an empty text. */
  static String code(@Nullable Throwable failure) {
    return failure instanceof S3Exception refusal && refusal.awsErrorDetails() != null
        ? Objects.toString(refusal.awsErrorDetails().errorCode(), "")
        : "";
  }

  static FileSystemException of(Location location, Action action, String key, Throwable cause) {
    if (code(cause).equals("NoSuchKey")) {
      return new NoSuchFileException(location.url(key), null, "there is no such object");
    }
    boolean setup = cause instanceof SetupException;
    Throwable shown = setup ? Objects.requireNonNull(cause.getCause()) : cause;
    String problem = code(cause) + " " + Objects.toString(shown.getMessage(), shown.toString());
    String advice = setup ? String.valueOf(cause.getMessage()) : advice(location, action, cause);
    FileSystemException failure = of(location, action, key, problem.strip(), advice);
    failure.initCause(cause);
    return failure;
  }

  static FileSystemException of(
      Location location, Action action, String key, String problem, String advice) {
    return new FileSystemException(
        location.url(key), null, "%s has failed: %s. %s".formatted(action.text, problem, advice));
  }

  private static String advice(Location location, Action action, Throwable cause) {
    if (cause instanceof LinkageError) {
      return "Give all artifacts of the AWS SDK one version, and use httpclient5 5.5 or later";
    }
    return switch (code(cause)) {
      case "NoSuchBucket" -> "Create the bucket " + location.bucket() + ", or correct its name";
      case "ExpiredToken", "TokenRefreshRequired" ->
          "Renew the credentials. Those in environment variables need a restart, so prefer a role";
      case "InvalidAccessKeyId", "InvalidToken", "SignatureDoesNotMatch" ->
          "Check the credentials, and that they belong to this server";
      case "PermanentRedirect", "AuthorizationHeaderMalformed" ->
          "Set AWS_REGION or the option region to the region of the bucket";
      case "RequestTimeTooSkewed" -> "Correct the clock of this machine";
      case "InvalidObjectState" -> "Restore the object from its archival storage class";
      case "PreconditionFailed" -> "The object was replaced meanwhile, so read it again";
      case "NoSuchUpload" -> "The server has ended the upload, so upload the object again";
      default ->
          cause instanceof AbortedException
              ? "The thread was interrupted"
              : advice(action, status(cause));
    };
  }

  private static String advice(Action action, int status) {
    if (status == 0) {
      return "Check the endpoint and the network. For a slow server, raise the option timeout";
    } else if (status == 200 || status == 429 || (status >= 500 && status != 501)) {
      // The completion of an upload can fail after it has sent the status 200.
      return "The server is overloaded or failing. Retry later, or raise the option attempts";
    } else if (action == Action.READ_DEFAULT) {
      return "Allow %s, or add the option encryption=bucket, encryption=sse-s3 or kms-key. %s"
          .formatted(action.permission, NO_ENCRYPTION);
    } else if (status == 401 || status == 403) {
      return "Allow %s for these credentials, and the use of the KMS key if there is a key"
          .formatted(action.permission);
    }
    return action == Action.PUT
        ? "Check the endpoint, and the option kms-key if it is set. " + NO_ENCRYPTION
        : NOT_S3;
  }
}
