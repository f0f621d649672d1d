package org.raftactors.security;

import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;

/**
 * The TLS 1.3 engine of one connection between nodes. It reports why a handshake fails, and passes
 * no more data once the other side's certificate has ceased to be good: so it ends connections that
 * Pekko's remoting owns, too.
 */
public final class PeerEngine extends ForwardingEngine {

  private static final byte ALERT_RECORD = 21;
  private static final byte HANDSHAKE_RECORD = 22;

  private final NodeTls tls;
  private final X509Certificate own;
  private final PeerCheck check;

  /** Of the thread that unwraps. */
  private boolean heard;

  /** Of the other side; empty until the handshake is done. */
  private volatile List<X509Certificate> chain = List.of();

  private volatile Set<String> nodes = Set.of();
  private volatile @Nullable RefusedCertificateException refused;

  PeerEngine(NodeTls tls, Identity identity, PeerCheck check, boolean connects) {
    super(identity.context(check).createSSLEngine());
    this.tls = tls;
    this.own = identity.certificate();
    this.check = check;
    engine.setUseClientMode(connects);
    engine.setNeedClientAuth(true);
    engine.setEnabledProtocols(new String[] {"TLSv1.3"});
  }

  /**
   * Compares the other side with the node of a replica, and reports a difference.
   *
   * @param group partition of the replica, see {@link NodeDirectory#group}
   * @param replica its id
   * @return false if the replica is known to be on a node that the certificate does not name
   */
  public boolean mayHost(long group, ReplicaId replica) {
    String node = tls.nodeOf(group, replica);
    if (node == null || nodes.contains(node)) {
      return true;
    }
    check.report(
        RefusalReason.WRONG_NAME,
        "the certificate of node %s is used for a replica of node %s"
            .formatted(String.join(", ", nodes), node));
    return false;
  }

  /** {@return true once the handshake is done} */
  public boolean isEstablished() {
    return !chain.isEmpty();
  }

  /** {@return true if this node has got another certificate since the connection began} */
  public boolean isOutdated() {
    return !own.equals(tls.certificate());
  }

  /** Returns false if the connection is over. Its next use reports that: it may be long gone. */
  boolean checkAgain() {
    try {
      check.check(chain);
    } catch (RefusedCertificateException e) {
      refused = e;
    }
    return refused == null && !(isInboundDone() && isOutboundDone());
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
      throws SSLException {
    requireAccepted();
    try {
      return checked(engine.wrap(sources, offset, length, target));
    } catch (SSLException e) {
      throw reported(e);
    }
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
      throws SSLException {
    requireAccepted();
    if (!heard && source.hasRemaining()) {
      byte first = source.get(source.position());
      if (first != HANDSHAKE_RECORD && first != ALERT_RECORD) {
        String detail =
            "the other side does not speak TLS; all nodes need raft-actors.security.tls";
        check.report(RefusalReason.PLAIN_TEXT, detail);
        throw new SSLException(detail);
      }
      heard = true;
    }
    try {
      return checked(engine.unwrap(source, targets, offset, length));
    } catch (SSLException e) {
      throw reported(e);
    }
  }

  /**
   * Checks at the end of each handshake, since one that resumes a session asks no trust manager.
   */
  private SSLEngineResult checked(SSLEngineResult result) throws SSLException {
    if (result.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.FINISHED
        && chain.isEmpty()) {
      chain =
          Arrays.stream(getSession().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toList();
      nodes = NodeNames.in(chain.get(0));
      if (checkAgain()) {
        tls.established(this);
      }
      requireAccepted();
    }
    return result;
  }

  private void requireAccepted() throws SSLException {
    RefusedCertificateException cause = refused;
    if (cause != null) {
      check.report(cause.reason(), cause.detail());
      throw new SSLException(cause.detail(), cause);
    }
  }

  /** The JDK tells these failures apart by their messages only. */
  private SSLException reported(SSLException failure) {
    String message = String.valueOf(failure.getMessage());
    if (message.contains("Received fatal alert") && message.contains("certificate")) {
      check.report(
          RefusalReason.REFUSED_BY_PEER,
          "the other side does not accept " + NodeNames.describe(own) + "; its log says why");
    } else if (message.contains("Empty client certificate chain")) {
      check.report(RefusalReason.NO_CERTIFICATE, "the other side has shown no certificate");
    } else if (chain.isEmpty()) {
      check.report(RefusalReason.HANDSHAKE, message);
    }
    return failure;
  }
}
