package org.raftactors.security;

import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.raftactors.internal.support.security.NodeSecurity;

/**
 * Gives your HTTPS servers certificates that are read again when their files change, as those of
 * {@code raft-actors.security} are. Thread-safe.
 *
 * <p>PEM files and files of access tokens may be in UTF-8 or UTF-16, with or without a byte order
 * mark. Text around the PEM blocks is ignored. OpenSSL's {@code TRUSTED CERTIFICATE} blocks count
 * as certificates, unless their trust settings reject a usage or do not include TLS servers. DER,
 * PKCS#7 and a block whose first line is damaged cannot be read. If such content appears while the
 * node runs, the node keeps its earlier files. At a start, the node refuses such a file of
 * revocation lists. Otherwise it uses the rest of the file, and reports the problem in its log and
 * in its explanations.
 *
 * <p>After a renewal, replication links reconnect at once. Remoting keeps its connections until the
 * old certificate expires or is revoked, and then reconnects in about a second. Requests that are
 * in flight at that moment may end as {@code Unknown}. An open connection also carries no more
 * messages once its CA has been removed. If the CA expires before the certificate, the reported
 * expiry is that of the CA.
 *
 * <p>An application can also configure Pekko's {@code tls-tcp} transport itself, without {@code
 * raft-actors.security.tls}. Node ids and the length of TLS records are then not checked, and
 * replication links are off unless they are switched on. Pekko 1.7.0 loops forever on a record that
 * is longer than TLS allows. The engines of {@link #httpsEngines()} check that length, and offer
 * TLS 1.2 and 1.3.
 *
 * <p>A node logs the reason for each refusal. For {@code refused-by-peer}, look in the other side's
 * log. With {@code plain-text}, the other side does not use TLS, for example because an address in
 * {@code RAFT_NODES} begins with {@code http://}.
 */
public final class Security implements Extension {

  private static final class Id extends AbstractExtensionId<Security> {
    @Override
    public Security createExtension(ExtendedActorSystem system) {
      return new Security(NodeSecurity.get(system));
    }
  }

  private static final Id ID = new Id();

  private final NodeSecurity node;

  private Security(NodeSecurity node) {
    this.node = node;
  }

  /**
   * The security of an actor system. The first call reads the files.
   *
   * @param system typed or classic
   * @return always the same
   * @throws IllegalArgumentException naming the setting or file that is wrong
   */
  public static Security get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Engines for an HTTPS server that shows the node's certificate, and asks clients for none.
   *
   * @return makes one for each connection, with the newest certificate; empty without TLS
   */
  public Optional<Supplier<SSLEngine>> httpsEngines() {
    return node.httpsEngines();
  }

  /**
   * Engines for an HTTPS server with a certificate of its own, for instance of a public CA.
   *
   * @param certificateSetting the setting that names the PEM file with the chain
   * @param keySetting the setting that names the PEM file with the key
   * @return makes one for each connection, with the newest certificate
   * @throws IllegalArgumentException naming the setting or file that is wrong
   */
  public Supplier<SSLEngine> httpsEngines(String certificateSetting, String keySetting) {
    return node.httpsEngines(certificateSetting, keySetting);
  }
}
