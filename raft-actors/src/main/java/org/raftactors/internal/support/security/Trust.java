package org.raftactors.internal.support.security;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateParsingException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The trusted CAs and their revocation lists. The JDK validates paths. Revocation is checked here,
 * since the JDK would refuse every node once a list is overdue, or a CA has none. Immutable.
 *
 * <p>A list applies to the certificates that its signer has issued. If its issuer is one of the
 * trusted CAs, the list must be signed by that CA. A list of an unknown issuer is accepted with a
 * warning, because that issuer may be an intermediate CA that appears only in the certificates of
 * other nodes. OCSP is not used.
 */
final class Trust {

  private static final List<String> SERVER_AND_CLIENT =
      List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");

  private final String source;
  private final List<X509Certificate> authorities;
  private final List<X509Certificate> knownIssuers;
  private final List<X509CRL> revocations;

  /**
   * Reads the files. A list may belong to an intermediate CA that only the chains of other nodes
   * contain, as during a change of the CA. But a list in the name of a trusted CA must be its own.
   *
   * @param ownChain has the intermediate CAs that this node knows
   */
  Trust(TextFile ca, @Nullable TextFile crl, List<X509Certificate> ownChain) {
    source = ca.path();
    authorities = Pem.certificates(ca);
    knownIssuers = Stream.concat(authorities.stream(), ownChain.stream().skip(1)).toList();
    revocations = crl == null ? List.of() : Pem.revocationLists(crl);
    for (X500Principal issuer : unknownListIssuers()) {
      if (crl != null
          && authorities.stream().anyMatch(each -> each.getSubjectX500Principal().equals(issuer))) {
        throw crl.bad("the list of '%s' is signed by no CA in %s".formatted(issuer, source));
      }
    }
  }

  /** Returns the issuers of the lists that neither a trusted CA nor one of this node has signed. */
  List<X500Principal> unknownListIssuers() {
    return revocations.stream()
        .filter(
            list ->
                knownIssuers.stream()
                    .noneMatch(ca -> verifies(() -> list.verify(ca.getPublicKey()))))
        .map(X509CRL::getIssuerX500Principal)
        .toList();
  }

  /** Compares keys, because a new CA may have the name and the serial numbers of an old CA. */
  private boolean haveOneSigner(X509CRL list, X509Certificate listed, List<X509Certificate> path) {
    return Stream.concat(path.stream(), knownIssuers.stream())
        .map(X509Certificate::getPublicKey)
        .anyMatch(key -> verifies(() -> listed.verify(key)) && verifies(() -> list.verify(key)));
  }

  /** Checks all but the names of a chain, which begins with the certificate of a node. */
  void check(List<X509Certificate> chain, Instant now) throws RefusedCertificateException {
    checkValidity(chain.get(0), now);
    List<X509Certificate> path = path(chain, now);
    for (X509Certificate each : path) {
      for (X509CRL list : revocations) {
        if (list.isRevoked(each) && haveOneSigner(list, each, path)) {
          throw new RefusedCertificateException(RefusalReason.REVOKED, each, "is revoked");
        }
      }
    }
    if (!isForBothEnds(chain.get(0))) {
      throw new RefusedCertificateException(
          RefusalReason.FOREIGN,
          chain.get(0),
          "must allow the usages digitalSignature, serverAuth and clientAuth");
    }
  }

  /**
   * Finds the certificate, of a chain or of its CA, whose expiry leaves the chain without a path.
   */
  X509Certificate firstToExpire(List<X509Certificate> chain, Instant now)
      throws RefusedCertificateException {
    List<X509Certificate> path = path(chain, now);
    while (true) {
      X509Certificate first =
          Collections.min(path, Comparator.comparing(X509Certificate::getNotAfter));
      try {
        // A prolonged certificate of a CA may stand beside its old one.
        path = path(chain, first.getNotAfter().toInstant().plusSeconds(1));
      } catch (RefusedCertificateException noLaterPath) {
        return first;
      }
    }
  }

  /** Finds the way from a certificate to a trusted CA, with both ends. */
  private List<X509Certificate> path(List<X509Certificate> chain, Instant now)
      throws RefusedCertificateException {
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(chain.get(0));
    Set<TrustAnchor> anchors =
        authorities.stream()
            .filter(ca -> isValid(ca, now))
            .map(ca -> new TrustAnchor(ca, null))
            .collect(Collectors.toSet());
    try {
      PKIXBuilderParameters rules = new PKIXBuilderParameters(anchors, target);
      rules.setDate(Date.from(now));
      rules.setRevocationEnabled(false);
      rules.addCertStore(
          CertStore.getInstance("Collection", new CollectionCertStoreParameters(chain)));
      var found = (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(rules);
      return Stream.concat(
              found.getCertPath().getCertificates().stream().map(X509Certificate.class::cast),
              Stream.of(found.getTrustAnchor().getTrustedCert()))
          .toList();
    } catch (GeneralSecurityException noPath) {
      checkValidityOfIssuers(chain, now);
      throw new RefusedCertificateException(
          RefusalReason.FOREIGN,
          chain.get(0),
          "is issued by '%s', and has no valid chain to a CA in %s"
              .formatted(chain.get(0).getIssuerX500Principal(), source));
    }
  }

  private void checkValidityOfIssuers(List<X509Certificate> chain, Instant now)
      throws RefusedCertificateException {
    for (X509Certificate each : chain) {
      checkValidity(each, now);
      for (X509Certificate ca : authorities) {
        if (ca.getSubjectX500Principal().equals(each.getIssuerX500Principal())) {
          checkValidity(ca, now);
        }
      }
    }
  }

  private static boolean isValid(X509Certificate certificate, Instant now) {
    return verifies(() -> certificate.checkValidity(Date.from(now)));
  }

  static void checkValidity(X509Certificate certificate, Instant now)
      throws RefusedCertificateException {
    if (!isValid(certificate, now)) {
      Instant from = certificate.getNotBefore().toInstant();
      throw new RefusedCertificateException(
          RefusalReason.EXPIRED,
          certificate,
          now.isBefore(from)
              ? "is not valid before " + from
              : "has expired at " + certificate.getNotAfter().toInstant());
    }
  }

  private static boolean isForBothEnds(X509Certificate certificate) {
    try {
      boolean[] usage = certificate.getKeyUsage();
      List<String> purposes = certificate.getExtendedKeyUsage();
      return (usage == null || usage[0])
          && (purposes == null || purposes.containsAll(SERVER_AND_CLIENT));
    } catch (CertificateParsingException unreadable) {
      return false;
    }
  }

  private interface Verification {
    void run() throws GeneralSecurityException;
  }

  private static boolean verifies(Verification verification) {
    try {
      verification.run();
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
