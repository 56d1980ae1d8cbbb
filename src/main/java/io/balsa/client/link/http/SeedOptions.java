package io.balsa.client.link.http;

import io.balsa.client.BalsaClientOptions;
import io.balsa.config.BadSettingException;
import io.balsa.config.SeedAccess;
import io.balsa.config.Setting;
import io.balsa.data.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * Validates and holds a client's seeds (the addresses used for discovery) and its cluster secret. A
 * client with these options connects to the members' peer ports, and needs no client URLs,
 * certificates or user.
 */
record SeedOptions(SeedAccess access) {
  /**
   * Reads the seed options, or returns null if the client uses endpoints instead.
   *
   * @throws IllegalArgumentException if an option is invalid; the message names it
   */
  static SeedOptions of(BalsaClientOptions options) {
    Optional<Setting> secret = setting("clusterSecret", options.getClusterSecret());
    Optional<Setting> file = setting("clusterSecretFile", options.getClusterSecretFile());
    if (options.getSeeds() == null) {
      if (secret.isPresent() || file.isPresent()) {
        throw new IllegalArgumentException(
            secret.or(() -> file).get().origin()
                + ": needs seeds, because only the members' peer port accepts the secret");
      }
      return null;
    }
    refuseIf(!options.getEndpoints().equals(List.of(BalsaClientOptions.ENDPOINT)), "endpoints");
    refuseIf(options.getUser() != null, "a user");
    refuseIf(ClientCertificates.areNamedIn(options), "certificates");
    try {
      return new SeedOptions(
          SeedAccess.read(
              new Setting("seeds", String.join(",", options.getSeeds()), true),
              secret,
              file,
              "clusterSecret or clusterSecretFile"));
    } catch (BadSettingException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static Optional<Setting> setting(String name, String value) {
    return Optional.ofNullable(value).map(text -> new Setting(name, text, true));
  }

  private static void refuseIf(boolean isGiven, String other) {
    if (isGiven) {
      throw new IllegalArgumentException(
          "seeds: cannot be combined with "
              + other
              + ": the cluster secret takes the place of client URLs, certificates and users");
    }
  }

  List<Endpoint> seeds() {
    return access.seeds();
  }

  List<String> secrets() {
    return access.secrets();
  }
}
