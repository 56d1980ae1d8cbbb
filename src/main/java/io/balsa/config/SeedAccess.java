package io.balsa.config;

import io.balsa.data.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * Holds the seed addresses and cluster secrets with which a client connects to the members' peer
 * ports. The client parses these settings as the members do, so both can be given the same values.
 *
 * @param secrets the cluster secrets. The client presents the first and accepts all of them
 */
public record SeedAccess(List<Endpoint> seeds, List<String> secrets) {
  private static final Endpoint DEFAULT_PEER = new Endpoint(false, "localhost", 2380);

  /**
   * Reads the settings, and the secret file if one is given.
   *
   * @param secretNames the settings to suggest in the error message if no secret is given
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
