package io.balsa.config;

import io.balsa.data.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * How a client reaches the members on their peer port. It reads its settings as they do, so that
 * both can be given the same text.
 *
 * @param secrets the first is presented, and all are accepted
 */
public record SeedAccess(List<Endpoint> seeds, List<String> secrets) {
  private static final Endpoint DEFAULT_PEER = new Endpoint(false, "localhost", 2380);

  /**
   * Reads the settings, and the file if there is one.
   *
   * @param secretNames how to give a secret, for the message if there is none
   */
  public static SeedAccess read(
      Setting seeds, Optional<Setting> secret, Optional<Setting> secretFile, String secretNames)
      throws BadSettingException {
    List<Endpoint> urls = SeedsSetting.read(unquoted(seeds), DEFAULT_PEER);
    if (urls.stream().anyMatch(Endpoint::tls)) {
      throw seeds.refused("must not be https: the cluster secret adds TLS by itself");
    }
    if (secret.isPresent() && secretFile.isPresent()) {
      throw secret.get().refused("cannot be combined with " + secretFile.get().origin());
    }
    Setting source =
        secret
            .or(() -> secretFile)
            .orElseThrow(() -> seeds.refused("needs the cluster secret: set " + secretNames));
    return new SeedAccess(
        urls, SecretSetting.read(unquoted(source), secretFile.isPresent()).current());
  }

  private static Setting unquoted(Setting setting) {
    return new Setting(setting.origin(), Spelling.unquoted(setting.value()), true);
  }

  @Override
  public String toString() {
    return "SeedAccess[seeds=" + seeds + ", secrets=" + secrets.size() + "]";
  }
}
