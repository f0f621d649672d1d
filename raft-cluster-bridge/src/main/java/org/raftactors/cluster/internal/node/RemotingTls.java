package org.raftactors.cluster.internal.node;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.raftactors.cluster.internal.support.pekko.HandshakeDeadline;
import org.raftactors.internal.support.security.NodeSecurity;
import org.raftactors.internal.support.security.NodeTls;
import org.raftactors.internal.support.security.PeerEngine;
import scala.Option;

/**
 * Secures Pekko's remoting by {@code raft-actors.security.tls}. The engines check certificates
 * within the handshake, which leaves nothing to verify after it.
 */
public final class RemotingTls implements SSLEngineProvider {

  private static final String CHANNEL = "remoting";

  private final NodeTls tls;
  private final HandshakeDeadline deadline;

  /** Called by Pekko, which has the name of this class from {@code raft-node-tls.conf}. */
  public RemotingTls(ActorSystem system) {
    deadline = new HandshakeDeadline(system);
    tls =
        NodeSecurity.get(system)
            .tls()
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "raft-node-tls.conf and raft-guest-tls.conf need"
                            + " raft-actors.security.tls.certificate, key and ca"));
  }

  /** Gets the address of this node: remoting does not tell that of the other side. */
  @Override
  public SSLEngine createServerSSLEngine(String hostname, int port) {
    return tls.accepting(CHANNEL, "");
  }

  @Override
  public SSLEngine createClientSSLEngine(String hostname, int port) {
    PeerEngine engine = tls.connecting(CHANNEL, hostname, port);
    deadline.watch(engine);
    return engine;
  }

  @Override
  public Option<Throwable> verifyClientSession(String hostname, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String hostname, SSLSession session) {
    return Option.empty();
  }
}
