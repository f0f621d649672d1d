package org.raftactors.internal.support.security;

import com.typesafe.config.Config;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Mutual TLS between nodes: makes the engines of connections, and checks the certificates of open
 * ones again at each refresh. Thread-safe.
 */
public final class NodeTls {

  /** The beginning of the subject alternative name, a URI, that ends with a node's id. */
  public static final String NODE_URI = "urn:raft-actors:node:";

  static final String CERTIFICATE = "raft-actors.security.tls.certificate";
  static final String KEY = "raft-actors.security.tls.key";
  static final String CA = "raft-actors.security.tls.ca";
  static final String CRL = "raft-actors.security.tls.crl";

  private static final String NODE_ID = "raft-actors.node.node-id";

  private static final Logger logger = LoggerFactory.getLogger(NodeSecurity.class);

  private record Credentials(
      Identity identity,
      Trust trust,
      X509Certificate firstToExpire,
      SSLContext forClients,
      List<String> unread) {}

  private final InstantSource clock;
  private final Refusals refusals;
  private final Set<String> self;
  private final WatchedFiles<Credentials> files;

  /** Weak, since remoting does not tell when a connection is gone. */
  private final Set<PeerEngine> engines =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private volatile @Nullable NodeDirectory directory;
  private volatile Optional<String> ownProblem = Optional.empty();

  NodeTls(Config config, InstantSource clock, Refusals refusals) {
    this.clock = clock;
    this.refusals = refusals;
    self = NodeSecurity.isSet(config, NODE_ID) ? Set.of(config.getString(NODE_ID)) : Set.of();
    List<String> settings =
        NodeSecurity.isSet(config, CRL)
            ? List.of(CERTIFICATE, KEY, CA, CRL)
            : List.of(CERTIFICATE, KEY, CA);
    files = new WatchedFiles<>(config, settings, this::parse);
  }

  private Credentials parse(List<TextFile> read, @Nullable Credentials previous) {
    List<TextFile> allButKey = new ArrayList<>(read);
    allButKey.remove(1);
    List<String> unread = allButKey.stream().flatMap(file -> Pem.unread(file).stream()).toList();
    // An unread certificate shuts a peer out, but an unread list would let a revoked peer in.
    for (String problem : unread) {
      if (problem.startsWith(CRL) || (previous != null && !previous.unread().contains(problem))) {
        throw new IllegalArgumentException(problem);
      }
    }
    Identity identity = new Identity(read.get(0), read.get(1));
    Trust trust = new Trust(read.get(2), read.size() > 3 ? read.get(3) : null, identity.chain());
    X509Certificate firstToExpire =
        previous == null ? identity.certificate() : previous.firstToExpire();
    try {
      NodeNames.require(identity.certificate(), self);
      trust.check(identity.chain(), clock.instant());
      firstToExpire = trust.firstToExpire(identity.chain(), clock.instant());
    } catch (RefusedCertificateException e) {
      // A new list counts even if it revokes this node.
      boolean inUse = previous != null && previous.identity().chain().equals(identity.chain());
      if (!inUse || e.reason() == RefusalReason.FOREIGN) {
        throw read.get(0).bad(e.detail());
      }
    }
    return new Credentials(identity, trust, firstToExpire, identity.context(), unread);
  }

  /** Tells of content of the files that may not have the intended effect. */
  void logDoubts() {
    files.get().unread().forEach(problem -> logger.warn("{}", problem));
    for (X500Principal issuer : files.get().trust().unknownListIssuers()) {
      logger.warn(
          "{} has a list of '{}', which is neither in {} nor in this node's chain. The list applies"
              + " only to nodes that show this CA in their chains, as during a change of the CA",
          CRL,
          issuer,
          CA);
    }
  }

  /**
   * Sets the nodes that certificates must name. A node does it by itself. Without a directory, the
   * certificate of any node is accepted everywhere.
   *
   * @param nodes of the cluster
   */
  public void expect(NodeDirectory nodes) {
    directory = nodes;
  }

  /**
   * Makes the engine of a connection to another node.
   *
   * @param channel name of the kind of connection, for refusals
   * @param host of that node
   * @param port of that node
   * @return an engine that insists on the node which is expected there
   */
  public PeerEngine connecting(String channel, String host, int port) {
    return engine(
        true,
        channel,
        host + ":" + port,
        () -> {
          NodeDirectory nodes = directory;
          return nodes == null ? Set.of() : nodes.nodesAt(host, port);
        });
  }

  /**
   * Makes the engine of a connection from another node.
   *
   * @param channel name of the kind of connection, for refusals
   * @param peer its address, for refusals; empty if it is not known
   * @return an engine that insists on the certificate of some node
   */
  public PeerEngine accepting(String channel, String peer) {
    return engine(false, channel, peer, Set::of);
  }

  private PeerEngine engine(
      boolean connects, String channel, String peer, Supplier<Set<String>> expected) {
    PeerCheck check =
        new PeerCheck(
            this, expected, (reason, detail) -> refusals.add(channel, reason, peer, detail));
    return new PeerEngine(this, files.get().identity(), check, connects);
  }

  void established(PeerEngine engine) {
    engines.add(engine);
  }

  void check(List<X509Certificate> chain) throws RefusedCertificateException {
    files.get().trust().check(chain, clock.instant());
  }

  @Nullable String nodeOf(long group, ReplicaId replica) {
    NodeDirectory nodes = directory;
    return nodes == null ? null : nodes.nodeOf(group, replica);
  }

  /** {@return an id that the present certificate of this process names} */
  public String ownName() {
    return NodeNames.in(certificate()).iterator().next();
  }

  X509Certificate certificate() {
    return files.get().identity().certificate();
  }

  Instant expiry() {
    return files.get().firstToExpire().getNotAfter().toInstant();
  }

  Duration lifetime() {
    return lifetime(files.get().firstToExpire());
  }

  private static Duration lifetime(X509Certificate certificate) {
    return Duration.between(
        certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant());
  }

  SSLContext forClients() {
    return files.get().forClients();
  }

  List<String> problems() {
    return Stream.of(ownProblem.stream(), files.problem().stream(), files.get().unread().stream())
        .flatMap(each -> each)
        .toList();
  }

  void refresh() {
    Trust before = files.get().trust();
    files.refresh();
    if (files.get().trust() != before) {
      logDoubts();
    }
    for (PeerEngine engine : engines.toArray(new PeerEngine[0])) {
      if (!engine.checkAgain()) {
        engines.remove(engine);
      }
    }
    Optional<String> found = findOwnProblem();
    if (!found.equals(ownProblem)) {
      found.ifPresent(problem -> logger.warn("{}", problem));
    }
    ownProblem = found;
  }

  private Optional<String> findOwnProblem() {
    try {
      check(files.get().identity().chain());
    } catch (RefusedCertificateException e) {
      return Optional.of(e.detail() + ": other nodes refuse this one until it has a new one");
    }
    return renewalDue(files.get().firstToExpire(), clock.instant());
  }

  /** Warns of a certificate from the last tenth of its life on. */
  static Optional<String> renewalDue(X509Certificate certificate, Instant now) {
    Instant expiry = certificate.getNotAfter().toInstant();
    return now.isAfter(expiry.minus(lifetime(certificate).dividedBy(10)))
        ? Optional.of(NodeNames.describe(certificate) + " expires at " + expiry + ": renew it")
        : Optional.empty();
  }
}
