package org.raftactors.admin.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.raftactors.admin.internal.auth.BrowserGuard;
import org.raftactors.admin.internal.commandline.ClientCredentials;

/** Sends requests to the operators' routes of nodes, each request once. */
final class NodeClient {

  /** A node that makes a backup says something every two seconds. */
  private static final Duration SILENCE = Duration.ofSeconds(60);

  /**
   * This includes the handshake of TLS, which can take five seconds in a new JVM on busy
   * processors. It is shorter than the wait of {@link ExplainCommand}, so that command can name the
   * cause.
   */
  private static final Duration CONNECTING = Duration.ofSeconds(10);

  private static final int LONGEST_MESSAGE = 10_000;

  private final ClientCredentials credentials = new ClientCredentials(System.getenv());
  private @Nullable HttpClient http;

  /** Nothing was done, for lack of a CA or a token. */
  static final class CredentialsException extends IOException {
    CredentialsException(String message) {
      super(message);
    }
  }

  /**
   * An answer whose body is still to be read, for as long as it takes, unless nothing comes for a
   * minute.
   */
  record Answer(int status, InputStream body) implements AutoCloseable {

    /** Reads the body as a message. */
    String message() throws IOException {
      return new String(body.readNBytes(LONGEST_MESSAGE), StandardCharsets.UTF_8).strip();
    }

    @Override
    public void close() throws IOException {
      body.close();
    }
  }

  /** Tells whether a request that has failed in this way has certainly changed nothing. */
  static boolean wasNotSent(IOException failure) {
    return failure instanceof ConnectException
        || failure instanceof HttpConnectTimeoutException
        || failure instanceof CredentialsException;
  }

  Answer get(String node, String path) throws IOException, InterruptedException {
    return send(node, path, "GET");
  }

  Answer post(String node, String path) throws IOException, InterruptedException {
    return send(node, path, "POST");
  }

  private synchronized CompletableFuture<HttpResponse<InputStream>> begin(URI target, String method)
      throws CredentialsException {
    try {
      if (http == null) {
        http =
            credentials
                .client()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECTING)
                .build();
      }
      HttpRequest request =
          credentials.request(target).method(method, HttpRequest.BodyPublishers.noBody()).build();
      return http.sendAsync(request, HttpResponse.BodyHandlers.ofInputStream());
    } catch (IllegalArgumentException e) {
      throw new CredentialsException(String.valueOf(e.getMessage()));
    }
  }

  private Answer send(String node, String path, String method)
      throws IOException, InterruptedException {
    // Not the request's own time-out: on newer JDKs it covers the body, of whatever size.
    CompletableFuture<HttpResponse<InputStream>> sent = begin(URI.create(node + path), method);
    try {
      HttpResponse<InputStream> response = sent.get(SILENCE.toSeconds(), TimeUnit.SECONDS);
      if (response.statusCode() == 401 || response.statusCode() == 403) {
        response.body().close();
        throw new CredentialsException(
            response.statusCode() == 401
                ? "it needs a token that it knows, in RAFT_TOKEN or RAFT_TOKEN_FILE (401). If it"
                    + " has no file of tokens, unset both, run this command as the node's user on"
                    + " its machine, and name the node by localhost or its IP address"
                : "the token lacks the role admin (403), or, if the node has no tokens, "
                    + BrowserGuard.SETTING
                    + " lacks this host name");
      }
      return new Answer(response.statusCode(), new StallGuard(response.body(), SILENCE));
    } catch (TimeoutException e) {
      sent.cancel(true);
      throw new IOException("no answer has come for " + SILENCE.toSeconds() + " s", e);
    } catch (ExecutionException e) {
      Optional<String> distrust = ClientCredentials.distrust(e);
      if (distrust.isPresent()) {
        throw new CredentialsException(distrust.get());
      }
      throw e.getCause() instanceof IOException failure
          ? failure
          : new IOException(String.valueOf(e.getCause()), e);
    }
  }
}
