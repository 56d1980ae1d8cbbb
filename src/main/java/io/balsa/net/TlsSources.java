package io.balsa.net;

import java.nio.file.Path;

/**
 * Specifies where a TLS client or server gets its certificate, its private key and its trusted CAs.
 *
 * @param certificate the certificate to present, with its chain; null to present none
 * @param key the certificate's private key; null if the certificate's source includes it
 * @param authorities the CAs that sign the other end's certificates; null if none are configured
 */
public record TlsSources(TlsSource certificate, TlsSource key, TlsSource authorities) {
  /** Creates sources from files that need no password. Each path may be null. */
  public TlsSources(Path certificate, Path key, Path authorities) {
    this(
        TlsSource.file(certificate, null),
        TlsSource.file(key, null),
        TlsSource.file(authorities, null));
  }
}
