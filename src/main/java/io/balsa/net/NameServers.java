package io.balsa.net;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.resolver.dns.UnixResolverDnsServerAddressStreamProvider;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names by querying DNS servers directly. Nothing is cached, so a changed DNS record
 * is seen at once. Netty applies the search domains of {@code /etc/resolv.conf}.
 */
record NameServers(DnsServerAddressStreamProvider servers) {
  private static final long QUERY_MILLIS = 2_000; // After this, the next server is queried.
  private static final int QUERIES_MAX = 16; // The limit for one name, including its aliases.
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Returns the servers that a resolv.conf(5) lists, if any. Netty's default would not do: without
   * that file, it sends the names to Google's public servers.
   */
  static Optional<NameServers> listedIn(Path resolvConf) {
    try {
      return Optional.of(
          new NameServers(new UnixResolverDnsServerAddressStreamProvider(resolvConf.toFile())));
    } catch (IOException | IllegalArgumentException unreadableOrWithoutServers) {
      return Optional.empty();
    }
  }

  /**
   * Returns a host's addresses, or an empty list if the servers know none or do not respond. This
   * method blocks. It runs Netty's event loop on the calling thread, so that it leaves no thread
   * behind.
   */
  List<InetAddress> addresses(String host, boolean withIpv6) {
    ManualIoEventLoop loop =
        new ManualIoEventLoop(Thread.currentThread(), NioIoHandler.newFactory());
    try (DnsNameResolver resolver = resolver(loop, withIpv6)) {
      Future<List<InetAddress>> found = resolver.resolveAll(host);
      while (!found.isDone() && !Thread.currentThread().isInterrupted()) {
        loop.run(TURN_NANOS);
      }
      return found.isSuccess() ? found.getNow() : List.of();
    } finally {
      Future<?> ended = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      while (!ended.isDone()) {
        loop.runNow();
      }
    }
  }

  private DnsNameResolver resolver(ManualIoEventLoop loop, boolean withIpv6) {
    return new DnsNameResolverBuilder(loop)
        .datagramChannelFactory(() -> unpooled(new NioDatagramChannel()))
        .socketChannelFactory(() -> unpooled(new NioSocketChannel())) // TCP, for long responses.
        .nameServerProvider(servers)
        .hostsFileEntriesResolver((host, types) -> null)
        .resolveCache(NoopDnsCache.INSTANCE)
        .cnameCache(NoopDnsCnameCache.INSTANCE)
        .authoritativeDnsServerCache(NoopAuthoritativeDnsServerCache.INSTANCE)
        .resolvedAddressTypes(
            withIpv6 ? ResolvedAddressTypes.IPV4_PREFERRED : ResolvedAddressTypes.IPV4_ONLY)
        .completeOncePreferredResolved(false)
        .queryTimeoutMillis(QUERY_MILLIS)
        .maxQueriesPerResolve(QUERIES_MAX)
        .build();
  }

  /** Disables buffer pooling, which would retain direct memory that may be scarce. */
  private static <C extends Channel> C unpooled(C channel) {
    channel.config().setAllocator(UnpooledByteBufAllocator.DEFAULT);
    return channel;
  }
}
