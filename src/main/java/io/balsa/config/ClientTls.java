package io.balsa.config;

import io.balsa.net.TlsMaterial;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * How a command connects to https URLs.
 *
 * @param keys the client certificate; null for none
 * @param trust checks the certificates of servers; null for the authorities of Java
 */
public record ClientTls(KeyManagerFactory keys, TrustManagerFactory trust) {
  /** Finds the value of a command's option, by its name with dashes. */
  public interface Options {
    Optional<Setting> find(String option);
  }

  /**
   * Reads the files that a command's options name.
   *
   * @param prefix of those options, such as {@code --}
   */
  public static ClientTls of(String prefix, Options options) throws BadSettingException {
    TlsInput certificate = input(options, prefix + "cert", prefix + "keystore-password");
    TlsInput key = input(options, prefix + "key", null);
    if (key.isGiven() && !certificate.isGiven()) {
      throw key.refused("needs " + certificate.option());
    }
    TlsMaterial material =
        TlsInput.read(
            certificate, key, input(options, prefix + "cacert", prefix + "truststore-password"));
    return new ClientTls(material.keyManagers(), material.trustManagers());
  }

  private static TlsInput input(Options options, String option, String passwordOption) {
    return new TlsInput(
        option,
        options.find(option).orElse(null),
        passwordOption,
        Optional.ofNullable(passwordOption).flatMap(options::find).orElse(null),
        null);
  }

  /** Whether any file was given. */
  public boolean isGiven() {
    return keys != null || trust != null;
  }
}
