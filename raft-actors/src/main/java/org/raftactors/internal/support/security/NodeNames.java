package org.raftactors.internal.support.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The ids of nodes in a certificate: its subject alternative names of one form. */
final class NodeNames {

  private static final Integer URI_TYPE = 6;

  /** Stands for every node, so that nodes can share a certificate. No node can have this id. */
  private static final String EVERY_NODE = "*";

  private NodeNames() {}

  /** Tells whether the ids in a certificate include a node. */
  static boolean include(Set<String> named, String node) {
    return named.contains(node) || named.contains(EVERY_NODE);
  }

  static Set<String> in(X509Certificate certificate) {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException unreadable) {
      return Set.of();
    }
    Set<String> nodes = new TreeSet<>();
    for (List<?> name : names == null ? List.<List<?>>of() : names) {
      if (URI_TYPE.equals(name.get(0))
          && name.get(1) instanceof String uri
          && uri.startsWith(NodeTls.NODE_URI)) {
        nodes.add(uri.substring(NodeTls.NODE_URI.length()));
      }
    }
    return nodes;
  }

  /** Requires that a certificate names one of some nodes; any node, if none is given. */
  static void require(X509Certificate certificate, Set<String> expected)
      throws RefusedCertificateException {
    Set<String> named = in(certificate);
    if (expected.isEmpty()
        ? named.isEmpty()
        : expected.stream().noneMatch(id -> include(named, id))) {
      String id = expected.isEmpty() ? "ID" : expected.iterator().next();
      throw new RefusedCertificateException(
          RefusalReason.WRONG_NAME,
          certificate,
          "does not name %s: it lacks the subject alternative name URI:%s%s"
              .formatted(expected.isEmpty() ? "a node" : "node " + id, NodeTls.NODE_URI, id));
    }
  }

  static String describe(X509Certificate certificate) {
    Set<String> nodes = in(certificate);
    return "the certificate of %s (serial %X)"
        .formatted(
            nodes.isEmpty()
                ? "'" + certificate.getSubjectX500Principal() + "'"
                : "node " + String.join(", ", nodes),
            certificate.getSerialNumber());
  }
}
