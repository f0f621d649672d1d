package org.raftactors.admin.cli;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.raftactors.security.Pem;
import org.raftactors.security.TextFile;

/**
 * The CAs that a command line trusts and the token that it shows, as its environment names them.
 */
public final class ClientCredentials {

  private static final String CA = "RAFT_CA";
  private static final String TOKEN = "RAFT_TOKEN";
  private static final String TOKEN_FILE = "RAFT_TOKEN_FILE";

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
   * Begins a client.
   *
   * @return one that trusts the named CAs only; those of the JVM, if none are named
   * @throws IllegalArgumentException if their file is bad
   */
  public HttpClient.Builder client() {
    if (variable(CA).isEmpty()) {
      return HttpClient.newBuilder();
    }
    TextFile file = TextFile.read(CA, variable(CA));
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate ca : Pem.certificates(file)) {
        store.setCertificateEntry("ca" + store.size(), ca);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return HttpClient.newBuilder().sslContext(context);
    } catch (GeneralSecurityException | IOException e) {
      throw file.bad(e.toString());
    }
  }

  /**
   * Begins a request. Reads the token's file each time, so that a long run follows a change.
   *
   * @param target of the request
   * @return one with the token, if there is any
   * @throws IllegalArgumentException if the token or its file is bad
   */
  public HttpRequest.Builder request(URI target) {
    HttpRequest.Builder request = HttpRequest.newBuilder(target);
    String source = variable(TOKEN).isEmpty() ? TOKEN_FILE : TOKEN;
    String value = variable(source);
    if (value.isEmpty()) {
      return request;
    }
    String token = source.equals(TOKEN) ? value : TextFile.read(source, value).text().strip();
    if (!token.matches("\\p{Graph}+")) {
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
      if (cause instanceof CertificateException) {
        return Optional.of(
            "its certificate is not accepted ("
                + CA
                + " names the file of trusted CAs): "
                + cause.getMessage());
      }
    }
    return Optional.empty();
  }

  private String variable(String name) {
    return environment.getOrDefault(name, "").strip();
  }
}
