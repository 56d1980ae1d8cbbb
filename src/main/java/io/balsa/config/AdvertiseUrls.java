package io.balsa.config;

import io.balsa.data.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Determines the client and peer URLs that a member with fixed ports advertises.
 *
 * <p>Configurations written for etcd often advertise a wildcard address such as {@code 0.0.0.0}.
 * This class replaces or rejects a wildcard, because a caller that connects to it would reach its
 * own host.
 */
final class AdvertiseUrls {
  static final String LOOPBACK = "127.0.0.1";

  private AdvertiseUrls() {}

  /**
   * Returns the client URLs. An advertised wildcard is replaced by the listen host, or by the peer
   * URL's host if the member also listens on a wildcard.
   */
  static List<String> ofClients(Settings settings, List<String> peerUrls)
      throws BadSettingException {
    Optional<Setting> given = settings.find(Flag.ADVERTISE_CLIENT_URLS);
    Setting listening = settings.get(Flag.LISTEN_CLIENT_URLS);
    List<Endpoint> own = listening.endpoints();
    if (given.isEmpty()) {
      return byDefault(listening, own, Flag.ADVERTISE_CLIENT_URLS);
    }
    String peerHost =
        peerUrls.stream().findFirst().flatMap(Endpoint::parse).map(Endpoint::host).orElse(LOOPBACK);
    String host = own.stream().anyMatch(Endpoint::isWildcard) ? peerHost : own.get(0).host();
    return withHost(given.get().endpoints(), host);
  }

  /**
   * Returns the peer URLs, which default to the main listen URL. A wildcard is allowed only if the
   * member bootstraps a cluster alone, and is then replaced by loopback.
   */
  static List<String> ofPeers(Settings settings) throws BadSettingException {
    Optional<Setting> given = settings.find(Flag.INITIAL_ADVERTISE_PEER_URLS);
    if (given.isEmpty()) {
      Setting listening = settings.get(Flag.LISTEN_PEER_URLS);
      List<Endpoint> main = ListenUrls.mainFirst(listening.endpoints(), List.of()).subList(0, 1);
      return byDefault(listening, main, Flag.INITIAL_ADVERTISE_PEER_URLS);
    }
    List<Endpoint> urls = given.get().endpoints();
    for (Endpoint url : urls) {
      if (url.isWildcard() && !isSoleFounder(settings)) {
        given.get().checkReachable(url, url);
      }
    }
    return withHost(urls, LOOPBACK);
  }

  private static boolean isSoleFounder(Settings settings) throws BadSettingException {
    Optional<Setting> founders = settings.find(Flag.INITIAL_CLUSTER);
    return !ManagedConfig.isChosen(settings)
        && !MemberConfig.byHazelcast(settings)
        && (founders.isEmpty() || founders.get().members().size() == 1);
  }

  private static List<String> byDefault(Setting listening, List<Endpoint> urls, Flag advertising)
      throws BadSettingException {
    List<String> texts = new ArrayList<>();
    for (Endpoint url : urls) {
      if (url.isWildcard()) {
        throw listening.refused(
            "needs " + advertising.option() + ", because others cannot reach " + url);
      }
      texts.add(url.toString());
    }
    return List.copyOf(texts);
  }

  private static List<String> withHost(List<Endpoint> urls, String host) {
    return urls.stream()
        .map(url -> url.isWildcard() ? new Endpoint(url.tls(), host, url.port()) : url)
        .map(Endpoint::toString)
        .distinct()
        .toList();
  }
}
