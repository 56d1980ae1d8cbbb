package io.balsa.client.link.http;

import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Resolves a client's seeds (the host names used for discovery), and selects up to 16 addresses of
 * each. The client probes those addresses to check that they all belong to the same cluster. This
 * class is thread-safe.
 */
final class SeedAddresses {
  // Each address costs a TLS handshake.
  private static final int PER_SEED_MAX = 16;
  // This is long enough to get past a dead name server for several search domains.
  private static final long LOOKUP_MILLIS = 15_000;

  private final EndpointAddresses.Lookup lookup;
  private final int salt;
  private final Map<Endpoint, List<Endpoint>> selected = new ConcurrentHashMap<>();

  /** The salt makes different clients select different addresses of a name that has too many. */
  SeedAddresses(EndpointAddresses.Lookup lookup, int salt) {
    this.lookup = lookup;
    this.salt = salt | 1;
  }

  /** Resolves a seed. A seed with one address is returned unchanged, which saves a connection. */
  Future<List<Endpoint>> find(Endpoint seed) {
    return lookup
        .find(seed.host(), LOOKUP_MILLIS)
        .map(
            found -> {
              List<Endpoint> addresses = found.size() == 1 ? List.of(seed) : select(seed, found);
              selected.put(seed, addresses);
              return addresses;
            });
  }

  private List<Endpoint> select(Endpoint seed, List<String> found) {
    return found.stream()
        .sorted(Comparator.comparingInt(host -> host.hashCode() * salt))
        .limit(PER_SEED_MAX)
        .sorted()
        .map(host -> new Endpoint(seed.tls(), host.replace("[", "").replace("]", ""), seed.port()))
        .toList();
  }

  /** Returns these endpoints and the selected addresses, whose connections a check may be using. */
  List<Endpoint> addTo(List<Endpoint> endpoints) {
    return Stream.concat(endpoints.stream(), selected.values().stream().flatMap(List::stream))
        .toList();
  }
}
