package io.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UncachedLookupTest {
  @Test
  void eachSecondOfAMinuteHasItsOwnSpelling() {
    assertThat(IntStream.range(0, 64).mapToObj(n -> UncachedLookup.spelling("a-1.peers", n)))
        .doesNotHaveDuplicates()
        .allMatch("a-1.peers"::equalsIgnoreCase);
  }

  @Test
  void followsAChangingHostsFile(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("hosts");
    Files.writeString(file, "127.0.0.2 peers\n\n127.0.0.3\tb Peers\n127.0.0.4 peers2 # peers\n");
    assertThat(UncachedLookup.inHostsFile(file, "peers"))
        .map(InetAddress::getHostAddress)
        .containsExactly("127.0.0.2", "127.0.0.3");

    Files.writeString(file, "127.0.0.4 other\n");

    assertThatThrownBy(() -> UncachedLookup.inHostsFile(file, "peers"))
        .isInstanceOf(UnknownHostException.class);
  }

  @Test
  void leavesDnsToTheSystemOnMacOs(@TempDir Path etc) throws Exception {
    Path file = Files.writeString(etc.resolve("resolv.conf"), "nameserver 127.0.0.1");

    assertThat(UncachedLookup.nameServers("Linux", file)).isPresent();
    assertThat(UncachedLookup.nameServers("Mac OS X", file)).isEmpty();
  }
}
