package io.balsa.net;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Resolves a host name as the JVM does, but past its cache. The cache keeps addresses for 30 s, in
 * which a rollout can replace every instance behind a name, and only a setting for the whole JVM
 * turns it off.
 *
 * <p>DNS ignores case (RFC 4343) and the cache does not, so each second has its own spelling of the
 * name. Any thread; blocks.
 */
public final class UncachedLookup {
  private static final String HOSTS_FILE = "jdk.net.hosts.file";
  // Enough to outlast the cache. Few, because a JVM may be set to cache each for ever.
  private static final int SPELLINGS = 64;

  private UncachedLookup() {}

  /**
   * The addresses of a host now, at least one.
   *
   * @param host a name or an IP address, IPv6 without brackets
   */
  public static List<InetAddress> addresses(String host) throws UnknownHostException {
    byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
    if (literal != null) {
      return List.of(InetAddress.getByAddress(literal));
    }
    String file = System.getProperty(HOSTS_FILE);
    if (file != null) { // The JVM asks no resolver then, and searches this file by case.
      return inHostsFile(Path.of(file), host);
    }
    long second = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime());
    try {
      return List.of(InetAddress.getAllByName(spelling(host, Math.floorMod(second, SPELLINGS))));
    } catch (UnknownHostException e) { // musl searches /etc/hosts by case.
      return List.of(InetAddress.getAllByName(host));
    }
  }

  /** The shortest spelling of an address, IPv6 without brackets and scope. */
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
    List<String> lines;
    try {
      lines = Files.readAllLines(file);
    } catch (IOException e) {
      throw new UnknownHostException(host + ": cannot read " + file + ": " + e);
    }
    List<InetAddress> found = new ArrayList<>();
    for (String line : lines) {
      String[] words = line.replaceFirst("#.*", "").strip().split("\\s+", -1);
      byte[] address = NetUtil.createByteArrayFromIpAddressString(words[0]);
      if (address != null && Stream.of(words).skip(1).anyMatch(host::equalsIgnoreCase)) {
        found.add(InetAddress.getByAddress(address));
      }
    }
    if (found.isEmpty()) {
      throw new UnknownHostException(host + ": not in " + file);
    }
    return found;
  }
}
