package io.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameServersTest {
  @TempVertx private static Vertx vertx;
  @TempDir private Path directory;
  private TestNameServer server;

  @BeforeEach
  void start() {
    server = new TestNameServer(vertx, Ports.free());
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private NameServers servers(String... domains) {
    return new NameServers(List.of(server.address()), List.of(domains), 1);
  }

  private static List<String> texts(List<InetAddress> addresses) {
    return addresses.stream().map(UncachedLookup::text).toList();
  }

  @Test
  void readsServersSearchDomainsAndDots() {
    NameServers parsed =
        NameServers.parse(
            List.of(
                "# nameserver 127.0.0.9",
                "nameserver 127.0.0.2 ; the first",
                "nameserver\t::1",
                "nameserver nonsense",
                "",
                "domain old.test",
                "search a.test b.test.",
                "search ",
                "options edns0 ndots:5 ndots:many"));

    assertThat(parsed.servers())
        .map(each -> UncachedLookup.text(each.getAddress()) + " " + each.getPort())
        .containsExactly("127.0.0.2 53", "::1 53");
    assertThat(parsed.domains()).containsExactly("a.test", "b.test.");
    assertThat(parsed.ndots()).isEqualTo(5);
  }

  @Test
  void triesANameWithFewDotsInTheSearchDomainsFirst() {
    List<String> domains = List.of("a.test", "b.test.");

    assertThat(new NameServers(List.of(), domains, 1).candidates("n1"))
        .containsExactly("n1.a.test.", "n1.b.test.", "n1.");
    assertThat(new NameServers(List.of(), domains, 1).candidates("n1.x"))
        .containsExactly("n1.x.", "n1.x.a.test.", "n1.x.b.test.");
    assertThat(new NameServers(List.of(), List.of(".", "a.test"), 0).candidates("n1"))
        .containsExactly("n1.", "n1.a.test.");
    assertThat(new NameServers(List.of(), domains, 5).candidates("n1.")).containsExactly("n1.");
  }

  @Test
  void seesEachChangeOfAShortNameAtOnce() {
    NameServers servers = servers("a.test", "b.test");
    assertThat(servers.addresses("n1", true)).isEmpty();

    for (int i = 1; i <= 100; i++) {
      server.records.put("n1.b.test.", List.of("127.0.1." + i));

      assertThat(texts(servers.addresses("n1", true))).containsExactly("127.0.1." + i);
    }
  }

  @Test
  void findsIpv6AddressesIfTheyAreWanted() {
    server.records.put("app.", List.of("127.0.1.1", "fd00::1"));

    assertThat(texts(servers().addresses("app", true))).containsExactly("127.0.1.1", "fd00::1");
    assertThat(texts(servers().addresses("app", false))).containsExactly("127.0.1.1");
  }

  @Test
  void fetchesALongAnswerOverTcp() {
    List<String> all = IntStream.range(1, 100).mapToObj(i -> "127.0.1." + i).toList();
    server.records.put("app.", all);

    assertThat(texts(servers().addresses("app", true))).containsExactlyInAnyOrderElementsOf(all);
  }

  @Test
  @Tag("extended")
  void asksTheNextServerIfOneIsSilent() {
    server.records.put("app.", List.of("127.0.1.1"));
    try (TestNameServer silent = new TestNameServer(vertx, Ports.free())) {
      silent.ignored.add("app.");
      List<InetSocketAddress> both = List.of(silent.address(), server.address());

      assertThat(texts(new NameServers(both, List.of(), 1).addresses("app", false)))
          .containsExactly("127.0.1.1");
    }
  }

  @Test
  @Tag("extended")
  void takesNoHostOfTheNextDomainWhileOneDomainIsSilent() {
    server.ignored.add("app.a.test.");
    server.records.put("app.b.test.", List.of("127.0.1.1"));

    assertThat(servers("a.test", "b.test").addresses("app", false)).isEmpty();
  }

  @Test
  void anInterruptEndsTheWait() {
    server.ignored.add("app.");
    Thread.currentThread().interrupt();

    List<InetAddress> found = servers().addresses("app", false);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(found).isEmpty();
  }

  @Test
  void theHostsFileComesFirst() throws IOException {
    Path hosts = directory.resolve("hosts");
    server.records.put("n1.", List.of("127.0.1.1"));
    assertThat(texts(UncachedLookup.direct("n1", hosts, servers()))).containsExactly("127.0.1.1");

    Files.writeString(hosts, "127.0.1.2 other N1\n");

    assertThat(texts(UncachedLookup.direct("n1", hosts, servers()))).containsExactly("127.0.1.2");
  }

  /** Runs in its own Linux namespaces, where the test's files replace the system's files. */
  @Test
  @Tag("extended")
  void aJvmThatCachesForEverFollowsDnsAndTheHostsFile() throws IOException {
    Subprocess.assumeInstalled("unshare", "ip");
    Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\nsearch a.test\n");
    Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
    List<String> isolated =
        List.of(
            "unshare",
            "--net",
            "--mount",
            "sh",
            "-c",
            "ip link set lo up && mount --bind \"$0/resolv.conf\" /etc/resolv.conf"
                + " && mount --bind \"$0/hosts\" /etc/hosts && exec \"$@\"",
            directory.toString());
    ProcessBuilder probe = new ProcessBuilder("true");
    probe.command().addAll(0, isolated);
    assumeTrue(Subprocess.run(probe).exitCode() == 0, "needs the right to create namespaces");
    ProcessBuilder java = Subprocess.java(Caching.class.getName(), hosts.toString());
    java.command().addAll(0, isolated);

    assertThat(Subprocess.run(java).ok())
        .contains("found [127.0.1.1, 127.0.1.2, 127.0.1.3, 127.0.1.4, 127.0.2.1, 127.0.2.2]")
        .contains("the JVM still has 127.0.1.1");
  }

  /** An application that has its JVM cache every answer for ever. */
  static final class Caching {
    private Caching() {}

    public static void main(String[] arguments) throws IOException {
      Security.setProperty("networkaddress.cache.ttl", "-1");
      Vertx own = Vertx.vertx();
      try (TestNameServer server = new TestNameServer(own, 53)) {
        StringBuilder found = new StringBuilder();
        for (int i = 1; i <= 4; i++) {
          server.records.put("n1.a.test.", List.of("127.0.1." + i));
          found.append(i == 1 ? "" : ", ").append(lookUp());
        }
        for (int i = 1; i <= 2; i++) {
          Files.writeString(Path.of(arguments[0]), "127.0.2." + i + " n1\n");
          found.append(", ").append(lookUp());
        }
        System.out.println("found [" + found + "]");
        System.out.println(
            "the JVM still has " + InetAddress.getAllByName("n1")[0].getHostAddress());
      } finally {
        own.close();
      }
    }

    private static String lookUp() throws UnknownHostException {
      InetAddress.getAllByName("n1"); // The application may look up the same name itself.
      return String.join(" ", texts(UncachedLookup.addresses("n1")));
    }
  }
}
