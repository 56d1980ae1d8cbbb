package io.balsa.config;

import io.balsa.data.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads the URLs that a member with fixed ports advertises. Configurations for etcd often have a
 * wildcard there. It is never advertised, because whoever dials it reaches their own host.
 */
final class AdvertiseUrls {
  static final String LOOPBACK = "127.0.0.1";

  private AdvertiseUrls() {}

  /** In place of a wildcard stands the host that it listens on, or else that of its peer URL. */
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

  /** By default the main listen URL. Only a sole founder may give a wildcard, for loopback. */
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
