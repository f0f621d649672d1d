package org.raftactors.internal.support.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import javax.net.ssl.X509TrustManager;

/** Judges the certificate at the other end of one connection, and reports its first refusal. */
final class PeerCheck implements X509TrustManager {

  private final NodeTls tls;
  private final Supplier<Set<String>> expected;
  private final BiConsumer<RefusalReason, String> refusals;
  private final AtomicBoolean reported = new AtomicBoolean();

  PeerCheck(
      NodeTls tls, Supplier<Set<String>> expected, BiConsumer<RefusalReason, String> refusals) {
    this.tls = tls;
    this.expected = expected;
    this.refusals = refusals;
  }

  void check(List<X509Certificate> chain) throws RefusedCertificateException {
    tls.check(chain);
    NodeNames.require(chain.get(0), expected.get());
  }

  void report(RefusalReason reason, String detail) {
    if (reported.compareAndSet(false, true)) {
      refusals.accept(reason, detail);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    try {
      check(List.of(chain));
    } catch (RefusedCertificateException e) {
      report(e.reason(), e.detail());
      throw e;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkClientTrusted(chain, type);
  }

  /** Names none: strangers need not learn them. */
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
