package io.balsa.net;

import io.balsa.data.KeyProof;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Builds the X.509 certificate chain for a private key from an unordered list of certificates, by
 * checking which certificate has issued which.
 */
final class CertificateChains {
  private CertificateChains() {}

  /**
   * Returns the certificate of {@code key}, followed by its issuers. Duplicate and unrelated
   * certificates are left out. The result is empty if no certificate matches the key.
   */
  static List<X509Certificate> of(PrivateKey key, List<X509Certificate> certificates, Instant now)
      throws GeneralSecurityException {
    // This ranks certificates for the same key. A cross-signed root is preferred, because more
    // clients accept it than its self-signed version.
    Comparator<X509Certificate> better =
        Comparator.<X509Certificate, Boolean>comparing(each -> isValid(each, now))
            .thenComparing(each -> !isSelfIssued(each))
            .thenComparing(X509Certificate::getNotAfter);
    String proof = KeyProof.of(key);
    Optional<X509Certificate> next =
        certificates.stream()
            .filter(each -> KeyProof.isValid(proof, each.getPublicKey()))
            .max(
                Comparator.<X509Certificate, Boolean>comparing(
                        each -> each.getBasicConstraints() < 0)
                    .thenComparing(better));
    List<X509Certificate> chain = new ArrayList<>();
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      next =
          certificates.stream()
              .filter(each -> chain.stream().noneMatch(taken -> hasSameSubjectAndKey(each, taken)))
              .filter(each -> hasIssued(each, last))
              .max(better);
    }
    return List.copyOf(chain);
  }

  /** Whether both have the same subject and public key, as a certificate and its renewal may. */
  static boolean hasSameSubjectAndKey(X509Certificate one, X509Certificate other) {
    return one.getSubjectX500Principal().equals(other.getSubjectX500Principal())
        && one.getPublicKey().equals(other.getPublicKey());
  }

  static boolean hasIssued(X509Certificate issuer, X509Certificate issued) {
    if (!issuer.getSubjectX500Principal().equals(issued.getIssuerX500Principal())) {
      return false;
    }
    try {
      issued.verify(issuer.getPublicKey());
      return true;
    } catch (SignatureException | InvalidKeyException e) {
      return false; // The CA was replaced by another with the same name.
    } catch (GeneralSecurityException e) {
      return true; // This JVM lacks the algorithm, but the other end may support it.
    }
  }

  static boolean isValid(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  private static boolean isSelfIssued(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }
}
