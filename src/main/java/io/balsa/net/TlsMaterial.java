package io.balsa.net;

import io.balsa.names.tls.TlsRules;
import io.balsa.net.TlsSource.Content;
import io.balsa.net.TlsSource.Identity;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.SSLOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/** What {@link TlsSources} held when they were read, checked and ready for use. Immutable. */
public final class TlsMaterial {
  // Bouncy Castle names an EdDSA key after its curve.
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "Ed25519", "Ed448");

  /** The unparsed content of all sources, with null for those that are not set. */
  record Reading(Content certificate, Content key, Content authorities) {
    static Reading of(TlsSources files) throws UnusableTlsException {
      return new Reading(read(files.certificate()), read(files.key()), read(files.authorities()));
    }

    private static Content read(TlsSource source) throws UnusableTlsException {
      return source == null ? null : source.read();
    }
  }

  private final Reading reading;
  private final List<X509Certificate> chain; // Empty without a certificate.
  private final KeyManagerFactory keys;
  private final List<X509Certificate> authorities;
  private final TrustManagerFactory trust;
  private final CertificateExpiries certificateExpiries;

  /** Refuses what could not be used, such as a truncated file or the key of another certificate. */
  TlsMaterial(TlsSources files, Reading reading) throws UnusableTlsException {
    this.reading = reading;
    if (reading.certificate() == null) {
      chain = List.of();
      keys = null;
    } else {
      Identity identity = reading.certificate().identity(reading.key());
      chain = chain(files, identity);
      keys = SingleKeyManager.factory(identity.key(), chain);
    }
    authorities = reading.authorities() == null ? null : reading.authorities().authorities();
    trust = authorities == null ? null : trust(files.authorities(), authorities);
    certificateExpiries =
        new CertificateExpiries(chain, authorities == null ? List.of() : authorities);
  }

  /** Reads and checks the sources once. Blocks. */
  public static TlsMaterial read(TlsSources files) throws UnusableTlsException {
    return new TlsMaterial(files, Reading.of(files));
  }

  private static List<X509Certificate> chain(TlsSources files, Identity identity)
      throws UnusableTlsException {
    TlsSource keySource = files.key() == null ? files.certificate() : files.key();
    String algorithm = identity.key().getAlgorithm();
    if (!ALGORITHMS.contains(algorithm)) {
      throw new UnusableTlsException(
          keySource, "must have an RSA, EC or EdDSA key, not " + algorithm);
    }
    List<X509Certificate> chain;
    try {
      chain = CertificateChains.of(identity.key(), identity.certificates(), Instant.now());
    } catch (GeneralSecurityException e) {
      throw UnusableTlsException.of(keySource, e);
    }
    if (chain.isEmpty()) {
      throw new UnusableTlsException(
          keySource,
          files.key() == null
              ? "has no certificate for its key"
              : "is not the key of the certificate " + files.certificate());
    }
    return chain;
  }

  private static TrustManagerFactory trust(TlsSource source, List<X509Certificate> authorities)
      throws UnusableTlsException {
    try {
      KeyStore store = KeyStores.empty();
      for (int i = 0; i < authorities.size(); i++) {
        store.setCertificateEntry("ca" + i, authorities.get(i));
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      return trust;
    } catch (IOException | GeneralSecurityException e) {
      throw UnusableTlsException.of(source, e);
    }
  }

  /** What to present to the other end; null for nothing. */
  public KeyCertOptions keyCert() {
    return keys == null ? null : KeyCertOptions.wrap(keys);
  }

  /** The same as a type of Java's. */
  public KeyManagerFactory keyManagers() {
    return keys;
  }

  /** Whom to trust; null for Java's default trust store. */
  public TrustOptions trust() {
    return trust == null ? null : TrustOptions.wrap(trust);
  }

  /** The same as a type of Java's. */
  public TrustManagerFactory trustManagers() {
    return trust;
  }

  /** The trusted CAs; null if none are configured. */
  public List<X509Certificate> authorities() {
    return authorities;
  }

  /** Limits the options to the rules' versions and cipher suites, and returns the options. */
  public static <T extends SSLOptions> T restrict(T options, TlsRules rules) {
    options.setEnabledSecureTransportProtocols(Set.copyOf(rules.protocols()));
    rules.ciphers().forEach(options::addEnabledCipherSuite);
    return options;
  }

  /** Returns the rules that came with the certificate, or else with the trusted CAs. */
  public TlsRules rules() {
    Content first = reading.certificate() == null ? reading.authorities() : reading.certificate();
    return first == null ? TlsRules.DEFAULT : first.rules();
  }

  /** For a client that uses HTTP/2 and checks the name of whom it calls. */
  public static ClientSSLOptions client(KeyCertOptions keyCert, TrustOptions trust) {
    return new ClientSSLOptions()
        .setHostnameVerificationAlgorithm("HTTPS")
        .setUseAlpn(true)
        .setKeyCertOptions(keyCert)
        .setTrustOptions(trust);
  }

  Reading reading() {
    return reading;
  }

  /** The presented certificates, beginning with the leaf. */
  List<X509Certificate> chain() {
    return chain;
  }

  CertificateExpiries certificateExpiries() {
    return certificateExpiries;
  }
}
