package io.balsa.config;

import io.balsa.config.MemberConfig.PeerTls;
import io.balsa.data.Endpoint;
import io.balsa.net.TlsSources;
import java.util.List;
import java.util.Optional;

/**
 * Holds the shared secrets with which members authenticate each other, and records whether the
 * settings leave the peer port unprotected. Certificates are held separately, in {@link PeerTls}.
 *
 * @param secrets the cluster secrets, if any. A member presents the first and accepts all of them
 * @param allowsPlainText whether the operator has allowed unauthenticated peers
 * @param exposure a warning that says why the port is unprotected and how to protect it; empty if
 *     the port is protected or the operator has accepted the risk
 */
public record PeerSecurity(
    List<String> secrets, boolean allowsPlainText, Optional<String> exposure) {
  public PeerSecurity {
    secrets = List.copyOf(secrets);
  }

  static PeerSecurity of(
      Settings settings,
      SecretSetting.Secrets secrets,
      Endpoint url,
      Optional<PeerTls> certificates,
      boolean isManaged)
      throws BadSettingException {
    boolean allowsPlainText = settings.get(Flag.INSECURE_PEERS).bool();
    boolean hasAuthority = certificates.map(tls -> tls.files().authorities()).isPresent();
    boolean isOpen =
        secrets.current().isEmpty()
            && !(url.tls() && hasAuthority)
            && !Endpoint.isLoopback(url.host());
    String exposure = null;
    if (isOpen && !allowsPlainText) {
      exposure =
          "anyone who reaches the peer port can read and change all data: "
              + (certificates.isEmpty()
                  ? "set cluster-secret-file or cluster-secret to the output of \""
                      + SecretSetting.COMMAND
                      + "\""
                  : "use an https peer URL with peer-trusted-ca-file")
              + ", or accept that with insecure-peers=true";
      if (isManaged) {
        throw new BadSettingException(
            settings.get(Flag.MEMBERSHIP).mention() + " listens on " + url + ", and " + exposure);
      }
    }
    if (certificates.isPresent() && !url.tls()) {
      exposure =
          "the peer port speaks plain text despite its certificate: change the peer URL to https"
              + " once all members have certificates";
    }
    return new PeerSecurity(secrets.current(), allowsPlainText, Optional.ofNullable(exposure));
  }

  static Optional<PeerTls> certificates(Settings settings) throws BadSettingException {
    Optional<Setting> secret = SecretSetting.source(settings);
    Optional<Setting> certificate = settings.find(Flag.PEER_CERT_FILE);
    if (secret.isPresent() && certificate.isPresent()) {
      throw certificate
          .get()
          .refused(
              "cannot be combined with "
                  + secret.get().origin()
                  + ": members authenticate with either a secret or a certificate");
    }
    if (secret.isPresent()
        && ListenUrls.of(settings, Flag.LISTEN_PEER_URLS).stream().anyMatch(Endpoint::tls)) {
      throw settings
          .get(Flag.LISTEN_PEER_URLS)
          .refused("must be http with " + secret.get().origin() + ", which adds TLS by itself");
    }
    Optional<TlsSources> files = TlsSettings.ofPeers(settings);
    Optional<Setting> clientCertificate = settings.find(Flag.PEER_CLIENT_CERT_FILE);
    if (clientCertificate.isPresent() && files.isEmpty()) {
      throw clientCertificate.get().refused("needs " + Flag.PEER_CERT_FILE.option());
    }
    Optional<TlsSources> clientFiles = TlsSettings.ofPeerClients(settings);
    Optional<Setting> commonNames = settings.find(Flag.PEER_CERT_ALLOWED_CN);
    Optional<Setting> hostnames = settings.find(Flag.PEER_CERT_ALLOWED_HOSTNAME);
    Optional<Setting> names = commonNames.or(() -> hostnames);
    if (names.isPresent() && files.map(TlsSources::authorities).isEmpty()) {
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
                clientFiles,
                commonNames.isPresent() ? commonNames.get().texts() : List.of(),
                hostnames.isPresent() ? hostnames.get().texts() : List.of()));
  }

  @Override
  public String toString() {
    return "PeerSecurity[secrets=" + secrets.size() + ", allowsPlainText=" + allowsPlainText + "]";
  }
}
