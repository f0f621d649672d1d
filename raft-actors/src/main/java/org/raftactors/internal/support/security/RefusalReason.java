package org.raftactors.internal.support.security;

import java.util.Locale;

/** Reasons for which a connection or a request is refused. */
public enum RefusalReason {
  /** The certificate, or that of its CA, is not valid any more, or not yet. */
  EXPIRED,
  /** No trusted CA has issued the certificate for this use. */
  FOREIGN,
  /** The certificate, or that of its CA, is on a revocation list. */
  REVOKED,
  /** The certificate names no node, or another one. */
  WRONG_NAME,
  /** The other side has shown no certificate. */
  NO_CERTIFICATE,
  /** The other side does not speak TLS. */
  PLAIN_TEXT,
  /** The handshake has failed in another way. */
  HANDSHAKE,
  /** The other side has refused this one. */
  REFUSED_BY_PEER,
  /** The request has no valid token. */
  UNAUTHORIZED,
  /** The token does not allow the request. */
  FORBIDDEN;

  /** The spelling in logs and reports. */
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
