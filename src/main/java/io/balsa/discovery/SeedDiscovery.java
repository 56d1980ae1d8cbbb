package io.balsa.discovery;

import io.balsa.data.Endpoint;
import io.balsa.net.UncachedLookup;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Discovers peers by resolving a configured list of seed hosts through DNS. Every address of a host
 * name counts as a possible peer.
 *
 * <p>There is no timer. {@link #sightings} returns the cached results, and starts new lookups if
 * the results are about a second old. A member that needs no addresses therefore sends no DNS
 * queries. This class is thread-safe.
 */
public final class SeedDiscovery implements Discovery {
  private static final String THREADS = "balsa-seed-lookup";
  private static final int THREADS_MAX = 4; // A lookup may wait for a dead name server.
  // Just below a second, so that a caller that polls once a second triggers a lookup every time.
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
  private static final long OVERDUE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Finds the addresses of a host name. Blocks. */
  interface Resolver {
    List<InetAddress> addresses(String host) throws UnknownHostException;
  }

  private final List<Seed> seeds;
  private final Resolver resolver;
  private final Executor threads;
  private final Supplier<Future<Void>> release;
  private final LongSupplier nanos;
  private volatile boolean isClosed;

  SeedDiscovery(
      List<Endpoint> seeds,
      Resolver resolver,
      Executor threads,
      Supplier<Future<Void>> release,
      LongSupplier nanos) {
    this.resolver = resolver;
    this.threads = threads;
    this.release = release;
    this.nanos = nanos;
    this.seeds = seeds.stream().map(Seed::new).toList();
    this.seeds.forEach(Seed::refresh);
  }

  /** Starts the first lookups, without waiting for them. The caller must {@link #close} it. */
  public static SeedDiscovery start(Vertx vertx, List<Endpoint> seeds) {
    WorkerExecutor workers = vertx.createSharedWorkerExecutor(THREADS, THREADS_MAX);
    return new SeedDiscovery(
        seeds,
        UncachedLookup::addresses,
        lookup -> workers.executeBlocking(Executors.callable(lookup), false),
        workers::close,
        System::nanoTime);
  }

  /** Returns one peer for each resolved address, with the address as its name. */
  @Override
  public List<Sighting> sightings() {
    seeds.forEach(Seed::refresh);
    return seeds.stream().flatMap(seed -> seed.sightings().stream()).distinct().toList();
  }

  /**
   * Names the seeds that do not resolve. {@link #sightings} still returns the addresses of the
   * other seeds.
   */
  @Override
  public Optional<String> failure() {
    List<String> hosts =
        seeds.stream().filter(Seed::isUnresolved).map(seed -> seed.url.host()).distinct().toList();
    return hosts.isEmpty()
        ? Optional.empty()
        : Optional.of("seeds do not resolve: " + String.join(", ", hosts));
  }

  @Override
  public boolean isFailureTransient() {
    return true;
  }

  /** Stops starting lookups, and releases the worker threads. */
  public Future<Void> close() {
    isClosed = true;
    return release.get();
  }

  private static List<Sighting> sightingsOf(Endpoint seed, List<InetAddress> found) {
    boolean hasIpv4 = found.stream().anyMatch(Inet4Address.class::isInstance);
    // localhost has ::1 too, where a listener on 127.0.0.1 never answers.
    List<InetAddress> addresses =
        found.stream()
            .filter(each -> each instanceof Inet4Address || !(hasIpv4 && each.isLoopbackAddress()))
            .distinct()
            .toList();
    long ipv4 = addresses.stream().filter(Inet4Address.class::isInstance).count();
    boolean isOneHost = ipv4 <= 1 && addresses.size() - ipv4 <= 1;
    List<Endpoint> urls =
        addresses.stream()
            .map(each -> new Endpoint(seed.tls(), UncachedLookup.text(each), seed.port()))
            .sorted(Comparator.comparing(Endpoint::host))
            .toList();
    return seed.tls() && isOneHost
        ? List.of(sighting(urls.get(0), seed)) // The certificate is issued for the host name.
        : urls.stream().map(url -> sighting(url, url)).toList();
  }

  private static Sighting sighting(Endpoint address, Endpoint url) {
    return new Sighting(
        address.urlHost() + ":" + address.port(), List.of(url.toString()), List.of());
  }

  /** Each seed has its own lookups, so that a slow one does not delay the others. */
  private final class Seed {
    private final Endpoint url;
    private final boolean isAddress;
    private List<Sighting> sightings;
    private boolean isResolving;
    private long startedNanos;

    Seed(Endpoint url) {
      this.url = url;
      isAddress = NetUtil.isValidIpV4Address(url.host()) || NetUtil.isValidIpV6Address(url.host());
      sightings = isAddress ? List.of(sighting(url, url)) : List.of();
      startedNanos = nanos.getAsLong() - REFRESH_NANOS;
    }

    synchronized List<Sighting> sightings() {
      return sightings;
    }

    synchronized boolean isUnresolved() {
      return sightings.isEmpty()
          || (isResolving && nanos.getAsLong() - startedNanos > OVERDUE_NANOS);
    }

    synchronized void refresh() {
      long now = nanos.getAsLong();
      if (isAddress || isClosed || isResolving || now - startedNanos < REFRESH_NANOS) {
        return;
      }
      isResolving = true;
      startedNanos = now;
      try {
        threads.execute(this::resolve);
      } catch (RejectedExecutionException e) { // Vert.x is closing.
        isResolving = false;
      }
    }

    private void resolve() {
      List<Sighting> found = List.of();
      try {
        found = sightingsOf(url, resolver.addresses(url.host()));
      } catch (UnknownHostException e) {
        // Reported by failure().
      } finally {
        finish(found);
      }
    }

    private synchronized void finish(List<Sighting> found) {
      sightings = found;
      isResolving = false;
    }
  }
}
