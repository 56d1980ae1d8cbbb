package io.balsa.config;

import io.balsa.config.MemberConfig.PeerTls;
import io.balsa.net.PemFiles;
import java.util.List;
import java.util.Optional;

/**
 * What protects the peer port, beside certificates.
 *
 * @param allowsPlainText whether the team has accepted unauthenticated peers
 */
public record PeerSecurity(boolean allowsPlainText) {
  static PeerSecurity of(Settings settings, boolean isManaged) throws BadSettingException {
    return new PeerSecurity(settings.get(Flag.INSECURE_PEERS).bool());
  }

  static Optional<PeerTls> certificates(Settings settings) throws BadSettingException {
    Optional<PemFiles> files = TlsSettings.ofPeers(settings);
    Optional<Setting> commonNames = settings.find(Flag.PEER_CERT_ALLOWED_CN);
    Optional<Setting> hostnames = settings.find(Flag.PEER_CERT_ALLOWED_HOSTNAME);
    Optional<Setting> names = commonNames.or(() -> hostnames);
    if (names.isPresent() && files.map(PemFiles::authorities).isEmpty()) {
      throw names.get().refused("needs " + Flag.PEER_TRUSTED_CA_FILE.option());
    }
    if (commonNames.isPresent() && hostnames.isPresent()) {
      throw commonNames.get().refused("cannot be combined with " + hostnames.get().origin());
    }
    return files.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new PeerTls(
                files.get(),
                commonNames.isPresent() ? commonNames.get().texts() : List.of(),
                hostnames.isPresent() ? hostnames.get().texts() : List.of()));
  }
}
