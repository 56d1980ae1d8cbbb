package io.balsa.config;

import io.balsa.net.TlsMaterial;
import io.balsa.net.TlsSource;
import io.balsa.net.TlsSources;
import io.balsa.net.UnusableTlsException;

/**
 * The setting for a certificate, a key or CAs, with the setting for its password. It reports an
 * unusable file under the name that the operator gave it.
 *
 * @param setting null if it is not given, as is {@code password}
 * @param passwordOption null for a key file, which has no password
 * @param supplied what the application supplies in place of a file; null for nothing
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

  /** Reads and checks all three. */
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
    return option; // Never the password.
  }
}
