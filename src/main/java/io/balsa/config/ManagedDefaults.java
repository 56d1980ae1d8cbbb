package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import io.balsa.net.UncachedLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Derives a member's default name, listen URL and advertised URLs from its host. It applies to
 * {@code membership=managed}, so that all instances of an application can share one configuration.
 */
final class ManagedDefaults {
  private static final String ALL_INTERFACES = "0.0.0.0";

  private final Settings settings;
  private final ThisHost host;

  private ManagedDefaults(Settings settings, ThisHost host) {
    this.settings = settings;
    this.host = host;
  }

  /** Returns a copy of {@code given} with this host's defaults. Blocks for DNS lookups. */
  static Settings withDefaults(Settings given, ThisHost host) throws BadSettingException {
    ManagedDefaults defaults = new ManagedDefaults(given.copy(), host);
    defaults.add();
    return defaults.settings;
  }

  private void add() throws BadSettingException {
    if (settings.given(Flag.NAME).isEmpty()) {
      String name = host.name().replaceAll("[^A-Za-z0-9._-]", "-");
      if (!name.isEmpty()) {
        set(Flag.NAME, name.substring(0, Math.min(name.length(), Names.CHARACTERS_MAX)));
      }
    }
    Endpoint standard = settings.standard(Flag.LISTEN_PEER_URLS).orElseThrow().endpoints().get(0);
    boolean tls = settings.given(Flag.PEER_CERT_FILE).isPresent();
    List<Endpoint> seeds =
        SeedsSetting.read(settings, new Endpoint(tls, standard.host(), standard.port()));
    List<String> peers = MemberConfig.byHazelcast(settings) ? hazelcastHosts() : hosts(seeds);
    // No hosts are known with multicast, a Hazelcast file or the application's own Hazelcast.
    boolean areRemote =
        peers.isEmpty()
            ? MemberConfig.byHazelcast(settings)
            : !peers.stream().allMatch(Endpoint::isLoopback);
    if (areRemote && settings.given(Flag.LISTEN_PEER_URLS).isEmpty()) {
      // Identically configured instances must listen on the port that the seeds name.
      boolean isOnePort = seeds.stream().map(Endpoint::port).distinct().count() == 1;
      int port =
          isOnePort && settings.given(Flag.INITIAL_ADVERTISE_PEER_URLS).isEmpty()
              ? seeds.get(0).port()
              : standard.port();
      set(Flag.LISTEN_PEER_URLS, new Endpoint(tls, ALL_INTERFACES, port).toString());
    }
    if (!areRemote && peers.isEmpty()) {
      ManagedConfig.checkLoopback(settings);
    }
    advertise(Flag.LISTEN_PEER_URLS, Flag.INITIAL_ADVERTISE_PEER_URLS, peers);
    advertise(Flag.LISTEN_CLIENT_URLS, Flag.ADVERTISE_CLIENT_URLS, peers);
  }

  private static List<String> hosts(List<Endpoint> urls) {
    return urls.stream().map(Endpoint::host).distinct().toList();
  }

  private List<String> hazelcastHosts() throws BadSettingException {
    Optional<Setting> own = settings.given(Flag.HAZELCAST_INTERFACE);
    if (own.isPresent() && !new Endpoint(false, own.get().address(), 1).isWildcard()) {
      return List.of(own.get().address());
    }
    return HazelcastAddress.peerHosts(settings);
  }

  /** Advertises this host's address in place of a wildcard. */
  private void advertise(Flag listening, Flag advertising, List<String> peers)
      throws BadSettingException {
    List<Endpoint> urls = ListenUrls.of(settings, listening);
    if (settings.given(advertising).isPresent()
        || !ListenUrls.areFixed(urls)
        || urls.stream().noneMatch(Endpoint::isWildcard)) {
      return;
    }
    String address =
        host.addressFor(peers)
            .orElseThrow(
                () ->
                    settings
                        .get(listening)
                        .refused(
                            "needs "
                                + advertising.option()
                                + ", because this host has no address that others can reach"));
    List<String> advertised = new ArrayList<>();
    for (Endpoint url : urls) {
      String own = url.tls() && url.isWildcard() ? nameOf(address, peers) : address;
      advertised.add(
          (url.isWildcard() ? new Endpoint(url.tls(), own, url.port()) : url).toString());
    }
    set(advertising, String.join(",", advertised.stream().distinct().toList()));
  }

  /**
   * Returns the peer name that resolves to only this address, or else the address itself. A name is
   * preferred because certificates are issued for names. A list with a single name is ignored: that
   * name stands for all instances, even while only one exists.
   */
  private String nameOf(String address, List<String> peers) {
    return peers.stream()
        .filter(peer -> peers.size() > 1)
        .filter(
            peer ->
                host.resolve(peer).stream()
                    .map(UncachedLookup::text)
                    .toList()
                    .equals(List.of(address)))
        .findFirst()
        .orElse(address);
  }

  private void set(Flag flag, String value) {
    settings.with(flag, new Setting(flag.option(), value, false));
  }
}
