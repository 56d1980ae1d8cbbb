package io.balsa.net;

import java.nio.file.Path;

/**
 * The sources of the certificates for one end of TLS connections.
 *
 * @param certificate what this end presents, with its chain; null for nothing
 * @param key of the certificate; null if the certificate's source has it
 * @param authorities the CAs that sign the other end's certificates; null if none are configured
 */
public record TlsSources(TlsSource certificate, TlsSource key, TlsSource authorities) {
  /** Files without passwords. Each may be null. */
  public TlsSources(Path certificate, Path key, Path authorities) {
    this(
        TlsSource.file(certificate, null),
        TlsSource.file(key, null),
        TlsSource.file(authorities, null));
  }
}
