package io.balsa.config;

import io.balsa.data.Endpoint;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Reads the settings that say where a member listens. A member that nobody has to find may take any
 * free port, and if it is embedded, none at all. No embedded member needs a client port.
 */
final class ListenUrls {
  /** In place of the client URLs, or of the peer URL. */
  static final String NONE = "none";

  private ListenUrls() {}

  /** Empty for {@link #NONE}. Of several peer URLs, the main one comes first. */
  static List<Endpoint> of(Settings settings, Flag listening) throws BadSettingException {
    Setting setting = settings.get(listening);
    boolean isNone = settings.isEmbedded() && setting.value().strip().equalsIgnoreCase(NONE);
    List<Endpoint> urls = isNone ? List.of() : setting.endpointsToListenOn();
    if (listening == Flag.LISTEN_PEER_URLS && urls.size() > 1) {
      if (urls.stream().map(Endpoint::tls).distinct().count() > 1) {
        throw setting.refused("must be all http or all https");
      }
      Optional<Setting> advertised = settings.given(Flag.INITIAL_ADVERTISE_PEER_URLS);
      urls = mainFirst(urls, advertised.isEmpty() ? List.of() : advertised.get().endpoints());
    }
    if (areFixed(urls)) {
      return urls;
    }
    Flag advertising =
        listening == Flag.LISTEN_PEER_URLS
            ? Flag.INITIAL_ADVERTISE_PEER_URLS
            : Flag.ADVERTISE_CLIENT_URLS;
    List<Flag> needFixed = List.of(advertising, Flag.INITIAL_CLUSTER, Flag.FOUNDERS);
    boolean isManaged = ManagedConfig.isChosen(settings);
    if (listening == Flag.LISTEN_CLIENT_URLS && (isNone || isManaged)) {
      needFixed = List.of(advertising); // Its peers need only its peer URL.
    } else if (isManaged) {
      Flag source = MemberConfig.byHazelcast(settings) ? Flag.DISCOVERY : Flag.SEEDS;
      needFixed = List.of(advertising, source, Flag.INITIAL_CLUSTER);
    }
    for (Flag flag : needFixed) {
      Optional<Setting> other = settings.given(flag);
      if (other.isPresent()) {
        throw setting.refused(
            "must have a fixed port, because " + other.get().origin() + " is set");
      }
    }
    return urls;
  }

  /**
   * Sorts peer URLs. The first decides whether the port counts as exposed, and peers are told its
   * address, so loopback comes last.
   */
  static List<Endpoint> mainFirst(List<Endpoint> urls, List<Endpoint> advertised) {
    return urls.stream()
        .sorted(
            Comparator.comparing((Endpoint url) -> ThisHost.isLoopback(url.host()))
                .thenComparing(url -> !advertised.contains(url)))
        .toList();
  }

  /** Whether the member listens there, on ports that are known before it starts. */
  static boolean areFixed(List<Endpoint> urls) {
    return !urls.isEmpty() && urls.stream().noneMatch(url -> url.port() == Endpoint.ANY_PORT);
  }
}
