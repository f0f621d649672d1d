package org.raftactors.admin.internal.commandline;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.raftactors.admin.internal.auth.LocalToken;
import org.raftactors.internal.support.security.TextFile;

/**
 * The trusted certificate authorities and the bearer token of a command-line client, as its
 * environment variables name them. If they name no token, it is the one that the asked server has
 * written for this user on this machine.
 *
 * <p>The files of the authorities and of the token are read again while a command runs. Quotation
 * marks around the token are ignored.
 */
public final class ClientCredentials {

  private static final String CA = "RAFT_CA";
  private static final String TOKEN = "RAFT_TOKEN";
  private static final String TOKEN_FILE = "RAFT_TOKEN_FILE";
  private static final String PLAIN_TEXT = "RAFT_PLAIN_TEXT";

  private final Map<String, String> environment;

  /**
   * Reads nothing yet.
   *
   * @param environment may have {@code RAFT_CA}, and {@code RAFT_TOKEN} or {@code RAFT_TOKEN_FILE}
   */
  public ClientCredentials(Map<String, String> environment) {
    this.environment = Map.copyOf(environment);
  }

  /**
   * Begins a client. It reads the file of CAs again for each new connection, so that a long run
   * follows a change of the CA.
   *
   * @return one that trusts the named CAs only; those of the JVM, if none are named
   * @throws IllegalArgumentException if their file is bad
   */
  public HttpClient.Builder client() {
    if (variable(CA).isEmpty()) {
      return HttpClient.newBuilder();
    }
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new TrustedCas(CA, variable(CA))}, null);
      return HttpClient.newBuilder().sslContext(context);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no TLS", e);
    }
  }

  /**
   * Begins a request. Reads the token's file each time, so that a long run follows a change.
   *
   * @param target of the request
   * @return one with the token, if there is any
   * @throws IllegalArgumentException if the token or its file is bad, or if the token would leave
   *     this machine in plain text although {@code RAFT_PLAIN_TEXT} is not {@code allowed}
   */
  public HttpRequest.Builder request(URI target) {
    HttpRequest.Builder request = HttpRequest.newBuilder(target);
    String source = variable(TOKEN).isEmpty() ? TOKEN_FILE : TOKEN;
    String value = variable(source);
    if (value.isEmpty()) {
      LocalToken.find(target).ifPresent(it -> request.header("Authorization", "Bearer " + it));
      return request;
    } else if (!"https".equalsIgnoreCase(target.getScheme())
        && !isLoopback(String.valueOf(target.getHost()))
        && !variable(PLAIN_TEXT).equals("allowed")) {
      throw new IllegalArgumentException(
          "the token of %s would be sent to %s in plain text: use https://, or set %s=allowed"
              .formatted(source, target.getHost(), PLAIN_TEXT));
    }
    String token = source.equals(TOKEN) ? value : TextFile.read(source, value).text().strip();
    // Quotes are never part of a token, but the command echo of Windows writes them into the file.
    token = token.replaceFirst("^([\"'])(.+)\\1$", "$2");
    Optional<String> odd = TextFile.oddCharacter(token);
    if (odd.isPresent()) {
      throw new IllegalArgumentException(source + " has " + odd.get() + ", but a token is ASCII");
    } else if (!token.matches("\\p{Graph}+")) {
      throw new IllegalArgumentException(source + " must hold one token, without its role");
    }
    return request.header("Authorization", "Bearer " + token);
  }

  /**
   * Explains a failure if the node's certificate was not accepted. No request was sent then.
   *
   * @param failure of a request
   * @return empty if it has another cause
   */
  public static Optional<String> distrust(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof TrustedCas.OutOfDateException) {
        return Optional.of(String.valueOf(cause.getMessage()));
      } else if (cause instanceof CertificateException) {
        return Optional.of(
            "its certificate is not accepted ("
                + CA
                + " names the file of trusted CAs): "
                + cause.getMessage());
      }
    }
    return Optional.empty();
  }

  /** Adds a scheme to HOST:PORT. A guess must never send a token over a network in plain text. */
  public String withScheme(String address) {
    boolean hasToken = !variable(TOKEN).isEmpty() || !variable(TOKEN_FILE).isEmpty();
    boolean isLocal = isLoopback(address.replaceFirst(":\\d+(/.*)?$", ""));
    return (variable(CA).isEmpty() && (isLocal || !hasToken) ? "http://" : "https://") + address;
  }

  private static boolean isLoopback(String host) {
    return host.matches("(?i)localhost|127(\\.\\d+){3}|\\[::1]");
  }

  private String variable(String name) {
    return environment.getOrDefault(name, "").strip();
  }
}
