package io.balsa.kit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Free ports of the loopback address. */
public final class Ports {
  /** How many JVMs can run tests side by side. */
  public static final int FORKS_MAX = 3;

  // Below the range that the kernel gives to outgoing connections: one of those must not take the
  // port of a member that is down for a moment.
  private static final int FIRST = 12_000;
  private static final int COUNT = 6_000;

  // Each of the JVMs that run tests side by side has its own. A malformed
  // number must fail: Maven turns a property that is only the fork's number into an empty string.
  private static final int FORK = Integer.parseInt(System.getProperty("test.fork", "1"));

  private static final Set<Integer> given = new LinkedHashSet<>();

  private Ports() {}

  /** Not from the test's seed: another run on this machine may hold the same ones. */
  public static synchronized int free() {
    while (given.size() > COUNT / 2) { // In a soak. The oldest have long been free again.
      given.remove(given.iterator().next());
    }
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(COUNT) + FIRST + (FORK - 1) * COUNT;
      if (!given.contains(port) && isFree(port)) {
        given.add(port);
        return port;
      }
    }
  }

  /** The URL of a free port. */
  public static String freeUrl() {
    return "http://127.0.0.1:" + free();
  }

  /** A port whose next one is free as well. */
  public static synchronized int freeWithNext() {
    while (true) {
      int port = free();
      if (!given.contains(port + 1) && isFree(port + 1)) {
        given.add(port + 1);
        return port;
      }
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
