package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.net.UncachedLookup;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the one IP address on which a member's Hazelcast listens. Hazelcast's port has no login,
 * so it must not be open on every interface.
 */
final class HazelcastAddress {
  private static final String LOOPBACK = "127.0.0.1";

  private HazelcastAddress() {}

  /**
   * Returns the address, or empty if a Hazelcast file decides or the operator asks for all
   * interfaces. Blocks for DNS lookups.
   *
   * @param advertisedUrls the member's advertised peer URLs
   */
  static Optional<String> of(Settings settings, List<String> advertisedUrls, ThisHost host)
      throws BadSettingException {
    Optional<Setting> chosen = settings.find(Flag.HAZELCAST_INTERFACE);
    if (chosen.isPresent()) {
      return Optional.of(chosen.get().address())
          .filter(address -> !new Endpoint(false, address, 1).isWildcard());
    }
    if (settings.find(Flag.HAZELCAST_CONFIG).isPresent()) {
      return Optional.empty();
    }
    List<Endpoint> listening = ListenUrls.of(settings, Flag.LISTEN_PEER_URLS);
    if (listening.isEmpty() || listening.get(0).host().equals("localhost")) {
      return Optional.of(LOOPBACK);
    }
    Endpoint main = listening.get(0);
    if (!main.isWildcard() && main.host().matches("[0-9.]+|.*:.*")) {
      return Optional.of(main.host());
    }
    List<String> peers = peerHosts(settings);
    List<String> advertised =
        advertisedUrls.stream()
            .flatMap(url -> Endpoint.toListenOn(url).stream())
            .map(Endpoint::host)
            .toList();
    // Many systems map their own host name to loopback, where no remote peer could connect.
    boolean isLocalCluster = !peers.isEmpty() && peers.stream().allMatch(Endpoint::isLoopback);
    List<InetAddress> usable =
        host.addresses().stream().filter(own -> own.isLoopbackAddress() == isLocalCluster).toList();
    List<String> asAdvertised = among(usable, advertised, host);
    // The others dial the addresses in their list, which may be on another network than the peer
    // URLs.
    List<String> asListed = among(usable, peers, host);
    return Stream.of(
            asAdvertised.stream().filter(asListed::contains).toList(), asListed, asAdvertised)
        .flatMap(List::stream)
        .findFirst()
        .or(() -> host.addressFor(peers))
        .or(() -> Optional.of(LOOPBACK));
  }

  /**
   * Returns the hosts at which Hazelcast looks for its members; empty if the settings name none.
   */
  static List<String> peerHosts(Settings settings) throws BadSettingException {
    Optional<Setting> members = settings.given(Flag.HAZELCAST_MEMBERS);
    Optional<Setting> service = settings.given(Flag.HAZELCAST_SERVICE_DNS);
    if (members.isPresent()) {
      return members.get().hostsAndPorts().stream()
          .flatMap(member -> Endpoint.ofServer(member, false).stream())
          .map(Endpoint::host)
          .distinct()
          .toList();
    }
    return service.isPresent() ? List.of(service.get().host()) : List.of();
  }

  /** Returns the addresses of {@code names} that are among {@code own}, with IPv4 first. */
  private static List<String> among(List<InetAddress> own, List<String> names, ThisHost host) {
    return names.stream()
        .flatMap(name -> host.resolve(name).stream())
        .filter(own::contains)
        .sorted(Comparator.comparing(address -> !(address instanceof Inet4Address)))
        .map(UncachedLookup::text)
        .toList();
  }
}
