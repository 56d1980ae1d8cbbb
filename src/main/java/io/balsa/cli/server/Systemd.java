package io.balsa.cli.server;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Reports to systemd that a member serves, as sd_notify(3) does. A unit with {@code Type=notify},
 * such as etcd's, ends a process that does not, and listens only to its main process.
 *
 * <p>Java has no Unix datagram sockets. Netty's native library has them, and is loaded only here.
 */
final class Systemd {
  private static final String SOCKET = "NOTIFY_SOCKET";
  private static final byte[] READY = "READY=1".getBytes(StandardCharsets.US_ASCII);

  private Systemd() {}

  /** Does nothing unless systemd has asked for it. Logs a failure, and does not block. */
  static void notifyReady(Map<String, String> environment, Logger log) {
    String address = environment.getOrDefault(SOCKET, "");
    if (address.isEmpty()) {
      return;
    }
    try {
      Epoll.ensureAvailability();
      send(address.startsWith("@") ? '\0' + address.substring(1) : address); // An abstract name.
    } catch (IOException | LinkageError e) {
      log.error(
          "cannot notify systemd: set Type=exec in the unit, or systemd will stop this member"
              + " socket={} reason=\"{}\"",
          address,
          e.getCause() == null ? e : e.getCause());
    }
  }

  private static void send(String address) throws IOException {
    Socket socket = Socket.newSocketDomainDgram();
    try {
      socket.connect(new DomainSocketAddress(address));
      if (socket.send(ByteBuffer.allocateDirect(READY.length).put(READY), 0, READY.length) == 0) {
        throw new IOException("the socket is full");
      }
    } finally {
      socket.close();
    }
  }
}
