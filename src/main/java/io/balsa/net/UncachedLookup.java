package io.balsa.net;

import io.netty.channel.ChannelException;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.StandardProtocolFamily;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Resolves host names while bypassing the JVM's DNS cache.
 *
 * <p>A rolling update replaces every instance behind a name, but the JVM caches the old addresses
 * for 30 s or forever. That cache can only be disabled for the whole JVM. This class therefore
 * reads the hosts file and queries the name servers itself.
 *
 * <p>If neither knows the name, it falls back to the JVM's resolver. It also uses that resolver if
 * the JVM's cache is already disabled.
 *
 * <p>Lookups block. This class is thread-safe.
 */
public final class UncachedLookup {
  private static final String HOSTS_FILE = "jdk.net.hosts.file";
  private static final Path SYSTEM_HOSTS = Path.of("/etc/hosts");
  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
  // There are enough spellings to outlast the cache (see byJvm). The number is kept small, because
  // a JVM may be set to cache each spelling forever.
  private static final int SPELLINGS = 64;

  private UncachedLookup() {}

  /**
   * Returns a host's current addresses. The result is never empty.
   *
   * @param host a name or an IP address, IPv6 without brackets
   */
  public static List<InetAddress> addresses(String host) throws UnknownHostException {
    byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
    if (literal != null) {
      return List.of(InetAddress.getByAddress(literal));
    }
    String file = System.getProperty(HOSTS_FILE);
    // With this property, the JVM uses no DNS and searches the file case-sensitively.
    if (file != null) {
      return inHostsFile(Path.of(file), host);
    }
    List<InetAddress> found =
        isCacheOff()
            ? List.of()
            : direct(
                host, SYSTEM_HOSTS, nameServers(System.getProperty("os.name", ""), RESOLV_CONF));
    return found.isEmpty() ? byJvm(host) : found;
  }

  private static boolean isCacheOff() {
    return "0".equals(Security.getProperty("networkaddress.cache.ttl"))
        && "0".equals(Security.getProperty("networkaddress.cache.negative.ttl"));
  }

  /**
   * Returns the name servers to query directly. There are none on macOS, where resolv.conf is only
   * a part of the DNS configuration, and where Netty's resolver logs a warning as soon as it is
   * built.
   */
  static Optional<NameServers> nameServers(String osName, Path resolvConf) {
    return osName.startsWith("Mac") ? Optional.empty() : NameServers.listedIn(resolvConf);
  }

  /**
   * Looks a host up in the hosts file, and then in DNS. The result has only addresses that this JVM
   * can use, and may be empty.
   */
  static List<InetAddress> direct(String host, Path hostsFile, Optional<NameServers> servers) {
    boolean withIpv6 = hasIpv6();
    List<InetAddress> listed =
        listed(hostsFile, host).stream()
            .filter(each -> withIpv6 || each instanceof Inet4Address)
            .toList();
    try {
      return listed.isEmpty() && servers.isPresent()
          ? servers.get().addresses(host, withIpv6)
          : listed;
    } catch (ChannelException | IllegalStateException e) { // No socket or selector can be opened.
      return List.of();
    }
  }

  private static boolean hasIpv6() {
    try {
      DatagramChannel.open(StandardProtocolFamily.INET6).close();
      return true;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /**
   * Uses the JVM's resolver, but changes the name's capitalisation every second to miss the cache.
   * DNS ignores case (RFC 4343), while the cache does not. Five letters give enough spellings to
   * outlast a cache of 30 s.
   */
  private static List<InetAddress> byJvm(String host) throws UnknownHostException {
    long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    try {
      return List.of(InetAddress.getAllByName(spelling(host, Math.floorMod(second, SPELLINGS))));
    } catch (UnknownHostException e) { // musl searches /etc/hosts case-sensitively.
      return List.of(InetAddress.getAllByName(host));
    }
  }

  /** Formats an address in its shortest form, IPv6 without brackets and scope. */
  public static String text(InetAddress address) {
    return NetUtil.toAddressString(address);
  }

  /** The name with a capital letter for each bit that is set in {@code number}. */
  static String spelling(String host, int number) {
    char[] letters = host.toCharArray();
    int bits = number;
    for (int i = 0; i < letters.length; i++) {
      if (letters[i] >= 'a' && letters[i] <= 'z') {
        letters[i] = (bits & 1) == 0 ? letters[i] : Character.toUpperCase(letters[i]);
        bits >>= 1;
      }
    }
    return new String(letters);
  }

  static List<InetAddress> inHostsFile(Path file, String host) throws UnknownHostException {
    List<InetAddress> found = listed(file, host);
    if (found.isEmpty()) {
      throw new UnknownHostException(
          host + (Files.isReadable(file) ? ": not in " : ": cannot read ") + file);
    }
    return found;
  }

  /** Returns a host's addresses in a hosts file, IPv4 first. An unreadable file lists none. */
  private static List<InetAddress> listed(Path hostsFile, String host) {
    HostsFileEntriesProvider entries =
        HostsFileEntriesProvider.parser().parseSilently(hostsFile.toFile());
    return Stream.of(entries.ipv4Entries(), entries.ipv6Entries())
        .flatMap(byName -> byName.getOrDefault(host.toLowerCase(Locale.ROOT), List.of()).stream())
        .toList();
  }
}
