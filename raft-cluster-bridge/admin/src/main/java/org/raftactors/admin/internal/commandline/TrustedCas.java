package org.raftactors.admin.internal.commandline;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.raftactors.internal.support.security.Pem;
import org.raftactors.internal.support.security.TextFile;

/**
 * Trusts the CAs that a file has at the time of each handshake. While the file is missing or bad,
 * as it may be during its replacement, the last good content counts. The JDK checks host names.
 * Thread-safe.
 */
final class TrustedCas implements X509TrustManager {

  /** A certificate has expired, or is not valid yet. The message is meant for the operator. */
  static final class OutOfDateException extends CertificateException {
    OutOfDateException(String message) {
      super(message);
    }
  }

  private TextFile file;
  private X509TrustManager trust;

  /** Throws {@link IllegalArgumentException} if the file is bad now. */
  TrustedCas(String variable, String path) {
    file = TextFile.read(variable, path);
    trust = parse(file);
  }

  private static X509TrustManager parse(TextFile file) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate ca : Pem.certificates(file)) {
        store.setCertificateEntry("ca" + store.size(), ca);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      return (X509TrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException | IOException e) {
      throw file.bad(e.toString());
    }
  }

  /** Returns the problem of the file, or an empty string if it has none. */
  private String refresh() {
    try {
      TextFile now = TextFile.read(file.setting(), file.path());
      if (!now.equals(file)) {
        trust = parse(now);
        file = now;
      }
      return Pem.unread(file).orElse("");
    } catch (IllegalArgumentException e) {
      return "the former CAs stay in use, because " + e.getMessage();
    }
  }

  @Override
  public synchronized void checkServerTrusted(X509Certificate[] chain, String type)
      throws CertificateException {
    String problem = refresh();
    try {
      trust.checkServerTrusted(chain, type);
    } catch (CertificateException e) {
      for (X509Certificate each : chain) {
        checkDates(each, Instant.now());
      }
      throw problem.isEmpty() ? e : new CertificateException(e.getMessage() + "; " + problem, e);
    }
  }

  /** The JDK says only "validity check failed", which reads like a fault of the file of CAs. */
  private static void checkDates(X509Certificate certificate, Instant now)
      throws OutOfDateException {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      throw new OutOfDateException(
          ("its certificate '%s' has expired at %s, and it is %s here. Nodes refuse expired"
                  + " certificates, too. Put a renewed certificate and its key in place of the"
                  + " node's files; the node takes them without a restart")
              .formatted(certificate.getSubjectX500Principal(), until, seconds(now)));
    } else if (now.isBefore(from)) {
      throw new OutOfDateException(
          ("its certificate '%s' is not valid before %s, and it is %s here. Check the clocks of"
                  + " this machine and of the CA")
              .formatted(certificate.getSubjectX500Principal(), from, seconds(now)));
    }
  }

  private static Instant seconds(Instant time) {
    return Instant.ofEpochSecond(time.getEpochSecond());
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("a command line accepts no connections");
  }

  @Override
  public synchronized X509Certificate[] getAcceptedIssuers() {
    return trust.getAcceptedIssuers();
  }
}
