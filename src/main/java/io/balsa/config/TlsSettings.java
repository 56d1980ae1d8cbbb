package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.net.TlsSource;
import io.balsa.net.TlsSources;
import java.util.List;
import java.util.Optional;

/**
 * Reads and validates the certificate, key and CA settings of the client port and the peer port.
 */
final class TlsSettings {
  private TlsSettings() {}

  static Optional<TlsSources> ofClients(Settings settings) throws BadSettingException {
    TlsInput ca = input(settings, Flag.TRUSTED_CA_FILE, Flag.TRUSTSTORE_PASSWORD);
    Setting auth = settings.get(Flag.CLIENT_CERT_AUTH);
    // Ignore a supplied trust store if client certificates are switched off. An SSL bundle that
    // also serves other purposes cannot leave out its trust store.
    if (ca.supplied() != null && auth.given() && !auth.bool()) {
      ca = new TlsInput(ca.option(), null, null, null, null);
    }
    return tls(
        settings,
        Flag.LISTEN_CLIENT_URLS,
        input(settings, Flag.CERT_FILE, Flag.KEYSTORE_PASSWORD),
        input(settings, Flag.KEY_FILE, null),
        ca,
        auth);
  }

  /**
   * Reads the peer certificate. It is allowed with an http peer URL too, so that the member can
   * connect to peers that already use https.
   */
  static Optional<TlsSources> ofPeers(Settings settings) throws BadSettingException {
    return ofPeers(settings, Flag.PEER_CERT_FILE, Flag.PEER_KEY_FILE);
  }

  /** Reads the separate certificate for connecting to other members, together with the peer CAs. */
  static Optional<TlsSources> ofPeerClients(Settings settings) throws BadSettingException {
    if (settings.find(Flag.PEER_CLIENT_CERT_FILE).isEmpty()
        && settings.find(Flag.PEER_CLIENT_KEY_FILE).isEmpty()) {
      return Optional.empty();
    }
    return ofPeers(settings, Flag.PEER_CLIENT_CERT_FILE, Flag.PEER_CLIENT_KEY_FILE);
  }

  private static Optional<TlsSources> ofPeers(Settings settings, Flag cert, Flag key)
      throws BadSettingException {
    return tls(
        settings,
        Flag.LISTEN_PEER_URLS,
        input(settings, cert, Flag.PEER_KEYSTORE_PASSWORD),
        input(settings, key, null),
        input(settings, Flag.PEER_TRUSTED_CA_FILE, Flag.PEER_TRUSTSTORE_PASSWORD),
        settings.get(Flag.PEER_CLIENT_CERT_AUTH));
  }

  private static TlsInput input(Settings settings, Flag flag, Flag passwordFlag)
      throws BadSettingException {
    Setting setting = settings.find(flag).orElse(null);
    TlsSource supplied = settings.supplied(flag).orElse(null);
    if (supplied != null && !setting.origin().equals(supplied.toString())) {
      throw setting.refused("cannot be combined with " + supplied);
    }
    if (passwordFlag == null) {
      return new TlsInput(flag.option(), setting, null, null, supplied);
    }
    Setting password = settings.find(passwordFlag).orElse(null);
    return new TlsInput(flag.option(), setting, passwordFlag.option(), password, supplied);
  }

  private static Optional<TlsSources> tls(
      Settings settings, Flag listening, TlsInput cert, TlsInput key, TlsInput ca, Setting auth)
      throws BadSettingException {
    Setting urls = settings.get(listening);
    boolean isUsed = ListenUrls.of(settings, listening).stream().anyMatch(Endpoint::tls);
    if (isUsed && !cert.isGiven()) {
      throw urls.refused("needs " + cert.option() + " and " + key.option() + " for https");
    }
    // Reject a certificate for a client port without https: the operator would believe that TLS is
    // on.
    for (TlsInput file : List.of(cert, key, ca)) {
      if (file.isGiven() && !isUsed && listening == Flag.LISTEN_CLIENT_URLS) {
        throw file.refused("needs an https URL in " + listening.option());
      } else if (file.isGiven() && !cert.isGiven()) {
        throw file.refused("needs " + cert.option());
      }
    }
    if (auth.given() && auth.bool() != ca.isGiven()) {
      throw auth.refused(
          ca.isGiven() ? "must be true with " + ca.setting().origin() : "needs " + ca.option());
    }
    if (!cert.isGiven()) {
      return Optional.empty();
    }
    if (cert.supplied() != null && key.isGiven()) {
      throw key.refused("cannot be combined with " + cert.supplied());
    }
    TlsInput.read(cert, key, ca); // Report a wrong key now, not to the first client.
    return Optional.of(TlsInput.sources(cert, key, ca));
  }
}
