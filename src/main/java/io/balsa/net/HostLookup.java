package io.balsa.net;

import io.balsa.data.Endpoint;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * Finds the addresses of hosts as the operating system does: with its hosts file, its search
 * domains, and what it was last told. Vert.x's own resolver keeps an answer for its whole time to
 * live, which is ten minutes under Docker, and reads the hosts file once.
 *
 * <p>The JVM keeps addresses for 30 s unless {@code networkaddress.cache.ttl} says otherwise. Any
 * thread.
 */
public final class HostLookup {
  private static final String THREADS = "balsa-host-lookup";
  private static final int THREADS_MAX = 4; // A lookup may wait for a dead name server.

  private final WorkerExecutor threads;

  /** All lookups of one Vert.x share their threads. */
  public HostLookup(Vertx vertx) {
    threads = vertx.createSharedWorkerExecutor(THREADS, THREADS_MAX);
  }

  /**
   * The IP addresses of a host now, at least one. IPv6 has brackets, because Vert.x makes an
   * authority of a server's address.
   *
   * @param host a name or an IP address, IPv6 without brackets
   * @return fails if it has none, or none is found within {@code timeoutMillis}
   */
  public Future<List<String>> find(String host, long timeoutMillis) {
    return find(host, timeoutMillis, () -> List.of(InetAddress.getAllByName(host)));
  }

  /** The same past the JVM's cache, for a name whose instances are replaced within seconds. */
  public Future<List<String>> findUncached(String host, long timeoutMillis) {
    return find(host, timeoutMillis, () -> UncachedLookup.addresses(host));
  }

  private Future<List<String>> find(
      String host, long timeoutMillis, Callable<List<InetAddress>> lookup) {
    if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
      return Future.succeededFuture(List.of(Endpoint.urlHost(host)));
    }
    return threads
        .executeBlocking(lookup, false)
        .timeout(timeoutMillis, TimeUnit.MILLISECONDS)
        .map(
            found ->
                found.stream().map(InetAddress::getHostAddress).map(Endpoint::urlHost).toList());
  }

  /** Gives the threads back. */
  public Future<Void> close() {
    return threads.close();
  }
}
