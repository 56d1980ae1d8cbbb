package io.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TempVertx;
import io.netty.resolver.dns.SequentialDnsServerAddressStreamProvider;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Optional;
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

  private NameServers servers() {
    return new NameServers(new SequentialDnsServerAddressStreamProvider(server.address()));
  }

  private static List<String> texts(List<InetAddress> addresses) {
    return addresses.stream().map(UncachedLookup::text).toList();
  }

  @Test
  void asksNobodyUnlessTheFileListsAServer() throws IOException {
    Path file = directory.resolve("resolv.conf");
    assertThat(NameServers.listedIn(file)).isEmpty();

    Files.writeString(file, "# nameserver 127.0.0.9\nsearch a.test\n");
    assertThat(NameServers.listedIn(file)).isEmpty();

    Files.writeString(file, "domain a.test\nnameserver 127.0.0.2\n");
    assertThat(
            NameServers.listedIn(file).orElseThrow().servers().nameServerAddressStream("n1").next())
        .isEqualTo(new InetSocketAddress("127.0.0.2", 53));
  }

  @Test
  void seesEachChangeAtOnce() {
    NameServers servers = servers();
    assertThat(servers.addresses("n1", true)).isEmpty();

    for (int i = 1; i <= 100; i++) {
      server.records.put("n1.", List.of("127.0.1." + i));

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
      NameServers both =
          new NameServers(
              new SequentialDnsServerAddressStreamProvider(silent.address(), server.address()));

      assertThat(texts(both.addresses("app", false))).containsExactly("127.0.1.1");
    }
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
    assertThat(texts(UncachedLookup.direct("n1", hosts, Optional.of(servers()))))
        .containsExactly("127.0.1.1");

    Files.writeString(hosts, "127.0.1.2 other N1\n");

    assertThat(texts(UncachedLookup.direct("n1", hosts, Optional.of(servers()))))
        .containsExactly("127.0.1.2");
  }

  /** Runs in its own Linux namespaces, where the test's files replace the system's files. */
  @Test
  @Tag("extended")
  void aJvmThatCachesForEverFollowsDnsAndTheHostsFile() throws IOException {
    Subprocess.assumeInstalled("unshare", "ip");
    Files.writeString(
        directory.resolve("resolv.conf"), "nameserver 127.0.0.1\nsearch . b.test. a.test\n");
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
        .contains("while the first domain is silent: []")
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
        // The host in the next domain may be another host.
        server.ignored.add("n2.b.test.");
        server.records.put("n2.a.test.", List.of("127.0.3.1"));
        NameServers servers = NameServers.listedIn(Path.of("/etc/resolv.conf")).orElseThrow();
        System.out.println("while the first domain is silent: " + servers.addresses("n2", false));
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
