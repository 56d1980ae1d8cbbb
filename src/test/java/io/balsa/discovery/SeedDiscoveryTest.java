package io.balsa.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import io.balsa.kit.Await;
import io.balsa.kit.TempVertx;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests discovery from seed addresses. The test controls the name server, the threads and the
 * clock.
 */
class SeedDiscoveryTest {
  private final Map<String, List<String>> dns = new HashMap<>();
  private final Queue<Runnable> lookups = new ArrayDeque<>();
  private long seconds;
  @TempVertx private Vertx vertx;

  private SeedDiscovery discovery(String... seeds) {
    return new SeedDiscovery(
        Stream.of(seeds).map(seed -> Endpoint.parse(seed).orElseThrow()).toList(),
        this::resolve,
        lookups::add,
        Future::succeededFuture,
        () -> TimeUnit.SECONDS.toNanos(seconds));
  }

  private List<InetAddress> resolve(String host) throws UnknownHostException {
    if (!dns.containsKey(host)) {
      throw new UnknownHostException(host);
    }
    return dns.get(host).stream().map(NetUtil::createInetAddressFromIpAddressString).toList();
  }

  private void answer() {
    while (!lookups.isEmpty()) {
      lookups.remove().run();
    }
  }

  private static List<String> urls(Discovery discovery) {
    return discovery.sightings().stream().flatMap(each -> each.peerUrls().stream()).toList();
  }

  @Test
  void aNameStandsForAllItsAddressesOnce() {
    dns.put("peers", List.of("127.0.0.3", "127.0.0.2", "fd00::1"));
    SeedDiscovery discovery = discovery("http://127.0.0.2:1", "http://peers:1");

    answer();

    assertThat(urls(discovery))
        .containsExactly("http://127.0.0.2:1", "http://127.0.0.3:1", "http://[fd00::1]:1");
    assertThat(discovery.sightings()).allMatch(each -> Names.isName(each.name()));
    assertThat(discovery.failure()).isEmpty();
  }

  @Test
  void namesUnresolvedSeedsAndKeepsTheRest() {
    dns.put("a", List.of("127.0.0.2"));
    SeedDiscovery discovery = discovery("http://a:1", "http://b:1", "http://127.0.0.9:1");
    assertThat(discovery.failure()).contains("seeds do not resolve: a, b");

    answer();

    assertThat(discovery.failure()).contains("seeds do not resolve: b");
    assertThat(discovery.isFailureTransient()).isTrue();
    assertThat(urls(discovery)).containsExactly("http://127.0.0.2:1", "http://127.0.0.9:1");
  }

  @Test
  void looksOnceASecondAndOnlyWhileAsked() {
    dns.put("a", List.of("127.0.0.2"));
    SeedDiscovery discovery = discovery("http://a:1");
    answer();
    discovery.sightings();
    seconds = 60;
    discovery.failure();
    assertThat(lookups).isEmpty();

    dns.put("a", List.of("127.0.0.3"));
    discovery.sightings();
    answer();

    assertThat(urls(discovery)).containsExactly("http://127.0.0.3:1");
    discovery.close();
    seconds++;
    discovery.sightings();
    assertThat(lookups).isEmpty();
  }

  @Test
  void aLookupThatHangsIsAFailureAndIsNotRepeated() {
    dns.put("a", List.of("127.0.0.2"));
    SeedDiscovery discovery = discovery("http://a:1");
    answer();

    for (seconds = 1; seconds < 10; seconds++) {
      assertThat(urls(discovery)).containsExactly("http://127.0.0.2:1");
    }

    assertThat(lookups).hasSize(1);
    assertThat(discovery.failure()).contains("seeds do not resolve: a");
  }

  @Test
  void withHttpsTheNameOfOneHostStaysAName() {
    dns.put("one", List.of("10.0.0.2", "fd00::2"));
    dns.put("many", List.of("10.0.0.3", "10.0.0.4"));
    SeedDiscovery discovery = discovery("https://one:1", "https://many:1");

    answer();

    assertThat(urls(discovery))
        .containsExactly("https://one:1", "https://10.0.0.3:1", "https://10.0.0.4:1");
  }

  @Test
  void localhostIsOneInstance() {
    SeedDiscovery discovery =
        SeedDiscovery.start(vertx, List.of(new Endpoint(false, "localhost", 1)));
    Await.until("localhost resolves", () -> discovery.failure().isEmpty());

    assertThat(urls(discovery)).containsExactly("http://127.0.0.1:1");
    Await.await(discovery.close());
  }
}
