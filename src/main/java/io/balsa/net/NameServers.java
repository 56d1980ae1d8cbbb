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
import io.netty.resolver.dns.NoopAuthoritativeDnsServerCache;
import io.netty.resolver.dns.NoopDnsCache;
import io.netty.resolver.dns.NoopDnsCnameCache;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Resolves host names by directly querying the DNS servers listed in resolv.conf(5), with that
 * file's search domains. Nothing is cached, so a changed DNS record is seen at once.
 *
 * @param ndots a name with at least this many dots is first tried without a search domain
 */
record NameServers(List<InetSocketAddress> servers, List<String> domains, int ndots) {
  private static final int PORT = 53;
  private static final long QUERY_MILLIS = 2_000; // After this, the next server is queried.
  private static final int QUERIES_MAX = 16; // The limit for one name, including its aliases.
  private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Parses a resolv.conf, skipping unknown entries. If it has several search lists, the last wins.
   */
  static NameServers parse(List<String> lines) {
    List<InetSocketAddress> servers = new ArrayList<>();
    List<String> domains = List.of();
    int ndots = 1;
    for (String line : lines) {
      List<String> words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+", -1));
      for (String word : words.subList(1, words.size())) {
        switch (words.get(0)) {
          case "nameserver" -> {
            InetAddress address = NetUtil.createInetAddressFromIpAddressString(word);
            if (address != null) {
              servers.add(new InetSocketAddress(address, PORT));
            }
          }
          case "search", "domain" -> domains = words.subList(1, words.size());
          case "options" -> {
            if (word.matches("ndots:[0-9]{1,9}")) {
              ndots = Integer.parseInt(word.substring("ndots:".length()));
            }
          }
          default -> {}
        }
      }
    }
    return new NameServers(List.copyOf(servers), domains, ndots);
  }

  /** Returns the fully qualified names to try for a host, in order. */
  List<String> candidates(String host) {
    if (host.endsWith(".")) {
      return List.of(host);
    }
    List<String> names = new ArrayList<>();
    for (String domain : domains) {
      names.add((host + "." + domain + ".").replaceFirst("\\.+$", "."));
    }
    long dots = host.chars().filter(each -> each == '.').count();
    names.add(dots >= ndots ? 0 : names.size(), host + ".");
    return names.stream().distinct().toList();
  }

  /**
   * Returns a host's addresses, or an empty list if the servers know none or do not respond. This
   * method blocks. It runs Netty's event loop on the calling thread, so that it leaves no thread
   * behind.
   */
  List<InetAddress> addresses(String host, boolean withIpv6) {
    if (servers.isEmpty()) {
      return List.of();
    }
    ManualIoEventLoop loop =
        new ManualIoEventLoop(Thread.currentThread(), NioIoHandler.newFactory());
    try (DnsNameResolver resolver = resolver(loop, withIpv6)) {
      for (String name : candidates(host)) {
        Future<List<InetAddress>> found = resolver.resolveAll(name);
        while (!found.isDone() && !Thread.currentThread().isInterrupted()) {
          loop.run(TURN_NANOS);
        }
        if (found.isSuccess()) {
          return found.getNow();
        }
        // Stop if this query got no response, because the next name might belong to another host.
        if (!found.isDone() || DnsNameResolver.isTransportOrTimeoutError(found.cause())) {
          break;
        }
      }
      return List.of();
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
        .nameServerProvider(new SequentialDnsServerAddressStreamProvider(servers))
        .searchDomains(List.of())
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
