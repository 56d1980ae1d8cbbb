package io.balsa.config;

import io.balsa.net.TlsMaterial;
import io.balsa.net.TlsSource;
import io.balsa.net.TlsSources;
import io.balsa.net.UnusableTlsException;

/**
 * Loads one configured TLS file: a certificate, a private key or the trusted CAs.
 *
 * <p>One setting gives the file's path, and a second may give its password. This record keeps the
 * names of both, so that the error for an unusable file can tell the operator what to correct.
 *
 * @param option the name of the path's setting, such as {@code --cert-file}
 * @param setting the configured path, or null if there is none
 * @param passwordOption the name of the password's setting; null for a private key file, which has
 *     no password
 * @param password the configured password, or null if there is none
 * @param supplied the TLS material that the application supplies instead of a file, or null
 */
record TlsInput(
    String option, Setting setting, String passwordOption, Setting password, TlsSource supplied) {
  boolean isGiven() {
    return setting != null;
  }

  BadSettingException refused(String rule) {
    return supplied == null
        ? setting.refused(rule)
        : new BadSettingException(supplied + " " + rule);
  }

  private TlsSource source() throws BadSettingException {
    return supplied != null || setting == null
        ? supplied
        : TlsSource.file(setting.file(), password == null ? null : password.value());
  }

  static TlsSources sources(TlsInput certificate, TlsInput key, TlsInput authorities)
      throws BadSettingException {
    return new TlsSources(certificate.source(), key.source(), authorities.source());
  }

  /** Reads and validates the certificate, the key and the CAs. */
  static TlsMaterial read(TlsInput certificate, TlsInput key, TlsInput authorities)
      throws BadSettingException {
    TlsSources sources = sources(certificate, key, authorities);
    try {
      return TlsMaterial.read(sources);
    } catch (UnusableTlsException e) {
      TlsInput faulty = e.hasSource(sources.certificate()) ? certificate : key;
      if (e.hasSource(sources.authorities())) {
        faulty = authorities;
      }
      throw faulty.refused(
          switch (e.remedy()) {
            case NONE -> e.reason();
            case KEY_FILE -> "needs " + key.option();
            case PASSWORD -> e.reason() + " (" + faulty.passwordOption() + ")";
          });
    }
  }

  @Override
  public String toString() {
    return option; // Must not reveal the password.
  }
}
