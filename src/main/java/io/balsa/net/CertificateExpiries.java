package io.balsa.net;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the certificate whose expiry will be the first to break the TLS connections of a member or
 * client.
 *
 * <p>A trust store often contains old CA certificates that nothing uses, so not every expiry
 * counts:
 *
 * <ul>
 *   <li>This side's own certificate chain always counts, and so does the trusted CA that issued it.
 *   <li>Any other trusted CA counts while it is valid, because the remote side may depend on it.
 *       Once it has expired, it is assumed to be unused, unless all trusted CAs have expired.
 *   <li>If a trusted CA has been renewed with the same key, only its renewed certificate counts.
 * </ul>
 */
public final class CertificateExpiries {
  /** The role of a certificate in the TLS configuration. */
  public enum Kind {
    LEAF,
    ISSUER,
    TRUSTED
  }

  /**
   * The expiry time of one certificate.
   *
   * @param subject the subject, made safe to print; the serial number if there is no subject
   */
  public record Expiry(Kind kind, String subject, Instant ends) {
    static Expiry of(Kind kind, X509Certificate certificate) {
      String subject = certificate.getSubjectX500Principal().getName();
      return new Expiry(
          kind,
          subject.isEmpty()
              ? "serial " + certificate.getSerialNumber().toString(16)
              : ForeignText.of(subject),
          certificate.getNotAfter().toInstant());
    }
  }

  private static final Comparator<Expiry> BY_END = Comparator.comparing(Expiry::ends);

  private final List<Expiry> needed = new ArrayList<>();
  private final List<Expiry> trusted;

  /** The chain begins with the leaf. Either list may be empty. */
  CertificateExpiries(List<X509Certificate> chain, List<X509Certificate> authorities) {
    for (X509Certificate each : chain) {
      needed.add(Expiry.of(needed.isEmpty() ? Kind.LEAF : Kind.ISSUER, each));
    }
    List<X509Certificate> current =
        authorities.stream().filter(each -> !isRenewed(each, authorities)).toList();
    trusted = current.stream().map(each -> Expiry.of(Kind.TRUSTED, each)).toList();
    current.stream()
        .filter(ca -> chain.stream().anyMatch(issued -> CertificateChains.hasIssued(ca, issued)))
        .map(anchor -> Expiry.of(Kind.TRUSTED, anchor))
        .max(BY_END) // One valid trust anchor is enough.
        .ifPresent(needed::add);
  }

  private static boolean isRenewed(X509Certificate old, List<X509Certificate> others) {
    return others.stream()
        .anyMatch(
            other ->
                CertificateChains.hasSameSubjectAndKey(old, other)
                    && other.getNotAfter().toInstant().isAfter(old.getNotAfter().toInstant()));
  }

  /** Returns the earliest expiry that is relevant at the given time. It may be in the past. */
  Optional<Expiry> first(Instant now) {
    Optional<Expiry> ofTrusted =
        trusted.stream()
            .filter(each -> !each.ends().isBefore(now))
            .min(BY_END)
            .or(() -> trusted.stream().max(BY_END));
    return Stream.concat(needed.stream(), ofTrusted.stream()).min(BY_END);
  }
}
