package io.balsa.net;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.balsa.kit.Await;
import io.netty.util.NetUtil;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.datagram.DatagramSocket;
import io.vertx.core.net.NetServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Serves DNS records on loopback for tests (RFC 1035). The records have a TTL of one day. */
final class TestNameServer implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final int DATAGRAM_BYTES_MAX = 512;
  private static final int A = 1;
  private static final int AAAA = 28;

  /** The addresses of each name, which is in lower case and ends with a dot. */
  final Map<String, List<String>> records = new ConcurrentHashMap<>();

  /** The names whose queries get no answer. */
  final List<String> ignored = new CopyOnWriteArrayList<>();

  private final DatagramSocket udp;
  private final NetServer tcp;

  TestNameServer(Vertx vertx, int port) {
    udp = vertx.createDatagramSocket();
    udp.handler(
        packet -> {
          Buffer answer = answer(packet.data(), DATAGRAM_BYTES_MAX);
          if (answer != null) {
            udp.send(answer, packet.sender().port(), packet.sender().host());
          }
        });
    tcp =
        vertx
            .createNetServer()
            .connectHandler(
                socket -> {
                  Buffer query = Buffer.buffer();
                  socket.handler(
                      part -> {
                        int length = query.appendBuffer(part).length();
                        if (length > 2 && length == 2 + query.getUnsignedShort(0)) {
                          Buffer answer = answer(query.getBuffer(2, length), Integer.MAX_VALUE);
                          socket.write(
                              Buffer.buffer()
                                  .appendUnsignedShort(answer.length())
                                  .appendBuffer(answer));
                        }
                      });
                });
    Await.await(tcp.listen(port, "127.0.0.1"));
    Await.await(udp.listen(port, "127.0.0.1"));
  }

  InetSocketAddress address() {
    return new InetSocketAddress(
        NetUtil.createInetAddressFromIpAddressString("127.0.0.1"), tcp.actualPort());
  }

  private Buffer answer(Buffer query, int bytesMax) {
    StringBuilder labels = new StringBuilder();
    int at = HEADER_BYTES;
    for (int length = query.getByte(at); length > 0; length = query.getByte(at)) {
      labels.append(new String(query.getBytes(at + 1, at + 1 + length), US_ASCII)).append('.');
      at += 1 + length;
    }
    String name = labels.toString().toLowerCase(Locale.ROOT);
    if (ignored.contains(name)) {
      return null;
    }
    int type = query.getUnsignedShort(at + 1);
    Buffer answers = Buffer.buffer();
    int count = 0;
    for (String text : records.getOrDefault(name, List.of())) {
      InetAddress address = NetUtil.createInetAddressFromIpAddressString(text);
      byte[] bytes = address.getAddress();
      if (type == (bytes.length == 4 ? A : AAAA)) {
        count++;
        answers.appendUnsignedShort(0xc000 | HEADER_BYTES).appendUnsignedShort(type);
        answers.appendUnsignedShort(1).appendInt(86_400);
        answers.appendUnsignedShort(bytes.length).appendBytes(bytes);
      }
    }
    boolean isTruncated = at + 5 + answers.length() > bytesMax;
    return query
        .getBuffer(0, 2)
        .appendUnsignedShort(
            0x8180 | (isTruncated ? 0x200 : 0) | (records.containsKey(name) ? 0 : 3))
        .appendUnsignedShort(1)
        .appendUnsignedShort(isTruncated ? 0 : count)
        .appendInt(0)
        .appendBuffer(query.getBuffer(HEADER_BYTES, at + 5))
        .appendBuffer(isTruncated ? Buffer.buffer() : answers);
  }

  @Override
  public void close() {
    Await.await(udp.close());
    Await.await(tcp.close());
  }
}
