package org.raftactors.internal.support.security;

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
public final class PeerEngine extends GuardedEngine {

  private final NodeTls tls;
  private final X509Certificate own;
  private final PeerCheck check;

  /** Of the other side; empty until the handshake is done. */
  private volatile List<X509Certificate> chain = List.of();

  private volatile Set<String> nodes = Set.of();
  private volatile @Nullable RefusedCertificateException refused;

  PeerEngine(NodeTls tls, Identity identity, PeerCheck check, boolean connects) {
    super(identity.context(check).createSSLEngine(), TLS_13_RECORD_BYTES);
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
    return node == null || names(node, "a replica");
  }

  /**
   * Compares the other side with the node that sends or gets a client's request, and reports a
   * difference.
   *
   * @param node its id
   * @return false if the certificate does not name that node
   */
  public boolean mayBe(String node) {
    return names(node, "the client traffic");
  }

  private boolean names(String node, String use) {
    if (NodeNames.include(nodes, node)) {
      return true;
    }
    check.report(
        RefusalReason.WRONG_NAME,
        "the certificate of node %s is used for %s of node %s"
            .formatted(String.join(", ", nodes), use, node));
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
  SSLException refuse(RefusalReason reason, String detail) {
    String advice =
        reason == RefusalReason.PLAIN_TEXT ? "; all nodes need raft-actors.security.tls" : "";
    check.report(reason, detail + advice);
    return super.refuse(reason, detail + advice);
  }

  /**
   * Checks at the end of each handshake, since one that resumes a session asks no trust manager.
   */
  @Override
  SSLEngineResult checked(SSLEngineResult result) throws SSLException {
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

  @Override
  void requireAccepted() throws SSLException {
    super.requireAccepted();
    RefusedCertificateException cause = refused;
    if (cause != null) {
      throw refuse(cause.reason(), cause.detail());
    }
  }

  /** The JDK tells these failures apart by their messages only. */
  @Override
  void failed(SSLException failure) {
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
  }
}
