package io.balsa.client.link.http;

import io.balsa.data.Endpoint;
import io.vertx.core.Future;
import io.vertx.core.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Where the endpoints were last found. A request does not wait for a lookup while an address is
 * known; one that cannot be reached is tried again only after the host's other addresses, and each
 * is looked up again after some seconds of use. Any thread.
 */
final class EndpointAddresses {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int AVOIDED_MAX = 64;

  private record Known(SocketAddress address, long sinceNanos) {}

  /** Finds the IP addresses of a host within so many milliseconds. */
  interface Lookup {
    Future<List<String>> find(String host, long timeoutMillis);
  }

  private final Lookup lookup;
  private final LongSupplier nanoTime;
  private final Map<Endpoint, Known> known = new ConcurrentHashMap<>();
  private final AtomicInteger nextIndex = new AtomicInteger(); // A host may have several addresses.

  // These addresses have failed, the most recent one last. The list is guarded by this.
  private final List<SocketAddress> avoided = new ArrayList<>();

  EndpointAddresses(Lookup lookup, LongSupplier nanoTime) {
    this.lookup = lookup;
    this.nanoTime = nanoTime;
  }

  /** Fails if the host has no address. */
  Future<SocketAddress> find(Endpoint endpoint, long timeoutMillis) {
    Known last = known.get(endpoint);
    if (last == null) {
      return resolve(endpoint, timeoutMillis);
    }
    long now = nanoTime.getAsLong();
    if (now - last.sinceNanos() > KEPT_NANOS
        && known.replace(endpoint, last, new Known(last.address(), now))) {
      resolve(endpoint, timeoutMillis); // For the requests that follow.
    }
    return Future.succeededFuture(last.address());
  }

  private Future<SocketAddress> resolve(Endpoint endpoint, long timeoutMillis) {
    return lookup
        .find(endpoint.host(), timeoutMillis)
        .map(found -> keep(endpoint, found).address());
  }

  /** Stays with the address in use where the host still has it: its connection is open. */
  private synchronized Known keep(Endpoint endpoint, List<String> found) {
    Known last = known.get(endpoint);
    boolean stays = last != null && found.contains(last.address().host());
    Known next = new Known(stays ? last.address() : choose(endpoint, found), nanoTime.getAsLong());
    known.put(endpoint, next);
    return next;
  }

  /** Prefers an address that has not failed, and then the address whose failure is the oldest. */
  private SocketAddress choose(Endpoint endpoint, List<String> found) {
    List<SocketAddress> all =
        found.stream().map(host -> SocketAddress.inetSocketAddress(endpoint.port(), host)).toList();
    List<SocketAddress> untried = all.stream().filter(each -> !avoided.contains(each)).toList();
    return untried.isEmpty()
        ? all.stream().min(Comparator.comparingInt(avoided::indexOf)).orElseThrow()
        : untried.get(Math.floorMod(nextIndex.getAndIncrement(), untried.size()));
  }

  /** Makes the endpoints at a failed address look their host up again, and try another address. */
  synchronized void avoid(SocketAddress failed) {
    // A connection reports an IPv6 address without the brackets that a lookup adds.
    String host =
        failed.host().startsWith("[") ? failed.host() : Endpoint.urlHost(failed.hostAddress());
    SocketAddress address = SocketAddress.inetSocketAddress(failed.port(), host);
    avoided.remove(address);
    avoided.add(address);
    if (avoided.size() > AVOIDED_MAX) {
      avoided.remove(0);
    }
    known.values().removeIf(each -> each.address().equals(address));
  }

  /** Makes the first choice among a host's addresses random, so that clients spread. */
  EndpointAddresses startingAt(int random) {
    nextIndex.set(random);
    return this;
  }

  /** Forgets all other endpoints. */
  void retain(List<Endpoint> endpoints) {
    known.keySet().retainAll(endpoints);
  }
}
