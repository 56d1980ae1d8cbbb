package io.balsa.client.link.http;

import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Where the endpoints were last found. A request does not wait for a lookup while an address is
 * known; one that cannot be reached is forgotten, and each is looked up again after some seconds of
 * use. Any thread.
 */
final class EndpointAddresses {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private record Known(SocketAddress address, long sinceNanos) {}

  /** Finds the IP addresses of a host within so many milliseconds. */
  interface Lookup {
    Future<List<String>> find(String host, long timeoutMillis);
  }

  private final Lookup lookup;
  private final LongSupplier nanoTime;
  private final Map<Endpoint, Known> known = new ConcurrentHashMap<>();
  private final AtomicInteger turn = new AtomicInteger(); // A host may have several addresses.

  private volatile String avoided; // The address that was silent last; null for none.

  EndpointAddresses(Lookup lookup, LongSupplier nanoTime) {
    this.lookup = lookup;
    this.nanoTime = nanoTime;
  }

  /** Fails if the host has no address. */
  Future<SocketAddress> find(Endpoint endpoint, long timeoutMillis) {
    Known last = known.get(endpoint);
    if (last == null) {
      return look(endpoint, timeoutMillis);
    }
    long now = nanoTime.getAsLong();
    if (now - last.sinceNanos() > KEPT_NANOS
        && known.replace(endpoint, last, new Known(last.address(), now))) {
      look(endpoint, timeoutMillis); // For the requests that follow.
    }
    return Future.succeededFuture(last.address());
  }

  private Future<SocketAddress> look(Endpoint endpoint, long timeoutMillis) {
    return lookup
        .find(endpoint.host(), timeoutMillis)
        .map(found -> keep(endpoint, found).address());
  }

  /** Stays with the address in use where the host still has it: its connection is open. */
  private Known keep(Endpoint endpoint, List<String> found) {
    List<String> others = found.stream().filter(address -> !address.equals(avoided)).toList();
    List<String> choices = others.isEmpty() ? found : others;
    String next = choices.get(Math.floorMod(turn.getAndIncrement(), choices.size()));
    return known.compute(
        endpoint,
        (same, last) ->
            new Known(
                last != null && found.contains(last.address().host())
                    ? last.address()
                    : SocketAddress.inetSocketAddress(endpoint.port(), next),
                nanoTime.getAsLong()));
  }

  /**
   * Has the endpoints at an address that is silent looked up, and takes another if there is one.
   */
  void avoid(SocketAddress silent) {
    avoided = silent.hostAddress();
    known.values().removeIf(each -> each.address().host().equals(silent.hostAddress()));
  }

  /** Makes the first choice among a host's addresses random, so that clients spread. */
  EndpointAddresses startingAt(int random) {
    turn.set(random);
    return this;
  }

  /** Forgets all other endpoints. */
  void retain(List<Endpoint> endpoints) {
    known.keySet().retainAll(endpoints);
  }

  /** Has the endpoint looked up for the next request. */
  void forget(Endpoint endpoint) {
    known.remove(endpoint);
  }
}
