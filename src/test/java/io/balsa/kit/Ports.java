package io.balsa.kit;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Free ports of the loopback address. Each JVM reserves a block of ports, so that forks, suites and
 * checkouts that run at the same time never get the same port.
 */
public final class Ports {
  // Below the range that the kernel gives to outgoing connections: one of those must not take the
  // port of a member that is down for a moment.
  private static final int FIRST = 12_000;
  private static final int BLOCKS = 12;
  private static final int BLOCK_SIZE = 1_500;

  // A UDP socket on the block's first port is the reservation, so it ends with the process.
  private static final DatagramSocket RESERVATION = reserveBlock();

  // Not from the test's seed: the servers of an earlier run may still dial that run's ports.
  private static int offset = ThreadLocalRandom.current().nextInt(BLOCK_SIZE);

  private Ports() {}

  private static DatagramSocket reserveBlock() {
    SocketException failure = null;
    for (int block = 0; block < BLOCKS; block++) {
      try {
        return new DatagramSocket(FIRST + block * BLOCK_SIZE, InetAddress.getLoopbackAddress());
      } catch (SocketException taken) {
        failure = taken;
      }
    }
    throw new AssertionError("more than " + BLOCKS + " test JVMs need ports at once", failure);
  }

  /** Returns a port again only after all other ports of the block have had their turn. */
  public static synchronized int free() {
    for (int tries = 0; tries < BLOCK_SIZE; tries++) {
      offset = offset % (BLOCK_SIZE - 1) + 1;
      int port = RESERVATION.getLocalPort() + offset;
      if (isFree(port)) {
        return port;
      }
    }
    throw new AssertionError("no free port in the block from " + RESERVATION.getLocalPort());
  }

  /** The URL of a free port. */
  public static String freeUrl() {
    return "http://127.0.0.1:" + free();
  }

  /** A port whose next one is free as well. */
  public static synchronized int freeWithNext() {
    while (true) {
      int port = free();
      if (free() == port + 1) {
        return port;
      }
    }
  }

  /**
   * Binds a socket that does not listen. A process that another thread starts at this moment
   * briefly inherits the socket, and a listening socket would then keep the port from its server.
   */
  private static boolean isFree(int port) {
    try (Socket socket = new Socket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
