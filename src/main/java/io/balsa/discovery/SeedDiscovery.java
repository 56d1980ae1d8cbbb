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
 * Finds peers behind a list of seeds. A host name stands for all its addresses.
 *
 * <p>It has no timer: a call of {@link #sightings} returns the last answers, and starts new lookups
 * if those are a second old. So a member that needs no addresses sends no queries. Any thread.
 */
public final class SeedDiscovery implements Discovery {
  private static final String THREADS = "balsa-seed-lookup";
  private static final int THREADS_MAX = 4; // A lookup may wait for a dead name server.
  // Below a second, so that a caller with a timer of one second never skips a turn.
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

  /** One for each address, named after it. */
  @Override
  public List<Sighting> sightings() {
    seeds.forEach(Seed::refresh);
    return seeds.stream().flatMap(seed -> seed.sightings().stream()).distinct().toList();
  }

  /** Names the seeds without addresses. {@link #sightings} still has those of the others. */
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

  /** Starts no more lookups, and gives the threads back. */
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
        ? List.of(sighting(urls.get(0), seed)) // Its certificate is for the name.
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
