package org.raftactors.internal.support.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** A certificate is not accepted. */
final class RefusedCertificateException extends CertificateException {

  private final RefusalReason reason;

  RefusedCertificateException(RefusalReason reason, X509Certificate certificate, String problem) {
    super(NodeNames.describe(certificate) + " " + problem);
    this.reason = reason;
  }

  RefusalReason reason() {
    return reason;
  }

  String detail() {
    return String.valueOf(getMessage());
  }
}
