package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.net.PemFiles;
import java.util.List;
import java.util.Optional;

/** Reads the certificate settings of a port. */
final class TlsSettings {
  private TlsSettings() {}

  static Optional<PemFiles> ofClients(Settings settings) throws BadSettingException {
    return tls(
        settings,
        Flag.LISTEN_CLIENT_URLS,
        Flag.CERT_FILE,
        Flag.KEY_FILE,
        Flag.TRUSTED_CA_FILE,
        Flag.CLIENT_CERT_AUTH);
  }

  /** Also beside an http URL, so that a member can dial those that already use https. */
  static Optional<PemFiles> ofPeers(Settings settings) throws BadSettingException {
    return tls(
        settings,
        Flag.LISTEN_PEER_URLS,
        Flag.PEER_CERT_FILE,
        Flag.PEER_KEY_FILE,
        Flag.PEER_TRUSTED_CA_FILE,
        Flag.PEER_CLIENT_CERT_AUTH);
  }

  /** The separate certificate for dialling other members, with the peers' authorities. */
  static Optional<PemFiles> ofPeerClients(Settings settings) throws BadSettingException {
    if (settings.find(Flag.PEER_CLIENT_CERT_FILE).isEmpty()
        && settings.find(Flag.PEER_CLIENT_KEY_FILE).isEmpty()) {
      return Optional.empty();
    }
    return tls(
        settings,
        Flag.LISTEN_PEER_URLS,
        Flag.PEER_CLIENT_CERT_FILE,
        Flag.PEER_CLIENT_KEY_FILE,
        Flag.PEER_TRUSTED_CA_FILE,
        Flag.PEER_CLIENT_CERT_AUTH);
  }

  private static Optional<PemFiles> tls(
      Settings settings, Flag listening, Flag certFlag, Flag keyFlag, Flag caFlag, Flag authFlag)
      throws BadSettingException {
    Setting urls = settings.get(listening);
    boolean isUsed = ListenUrls.of(settings, listening).stream().anyMatch(Endpoint::tls);
    Optional<Setting> cert = settings.find(certFlag);
    Optional<Setting> key = settings.find(keyFlag);
    Optional<Setting> ca = settings.find(caFlag);
    Setting auth = settings.get(authFlag);
    if (isUsed && cert.isEmpty()) {
      throw urls.refused("needs " + certFlag.option() + " and " + keyFlag.option() + " for https");
    }
    // The operator of a certificate without an https URL believes that TLS is on.
    for (Optional<Setting> file : List.of(cert, key, ca)) {
      if (file.isPresent() && !isUsed && listening == Flag.LISTEN_CLIENT_URLS) {
        throw file.get().refused("needs an https URL in " + listening.option());
      } else if (file.isPresent() && cert.isEmpty()) {
        throw file.get().refused("needs " + certFlag.option());
      }
    }
    if (auth.given() && auth.bool() != ca.isPresent()) {
      throw auth.refused(
          ca.isPresent() ? "must be true with " + ca.get().origin() : "needs " + caFlag.option());
    }
    if (cert.isEmpty()) {
      return Optional.empty();
    }
    if (key.isEmpty()) {
      throw cert.get().refused("needs " + keyFlag.option());
    }
    key.get()
        .privateKeyOf(cert.get(), "RSA", "EC"); // Report a wrong key now, not to the first client.
    if (ca.isPresent()) {
      ca.get().certificates();
    }
    return Optional.of(
        new PemFiles(cert.get().file(), key.get().file(), ca.isPresent() ? ca.get().file() : null));
  }
}
