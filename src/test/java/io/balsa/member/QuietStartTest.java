package io.balsa.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.kit.Http2Frames;
import io.balsa.kit.LogLines;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that connections during a member's start or stop cause no warnings from libraries. Peers,
 * clients and monitors may connect at any time.
 */
@Tag("extended")
class QuietStartTest {
  private static final int STARTS = 2;
  private static final int OPEN_MAX = 8;
  private static final long PAUSE_NANOS = 200_000;
  private static final byte[] NOTHING = {};
  private static final byte[] HTTP_1 =
      "GET /readyz HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final List<byte[]> GREETINGS =
      List.of(NOTHING, HTTP_1, new Http2Frames().toArray(), http2Request());

  @TempVertx private Vertx vertx;
  @TempDir private Path directory;
  private volatile boolean isOver;

  @Test
  void connectionsDuringStartsAndStopsCauseNoWarningOfALibrary() throws InterruptedException {
    List<Integer> ports = Stream.generate(Ports::free).limit(3).toList();
    List<String> urls = ports.stream().map(port -> "http://127.0.0.1:" + port).toList();
    List<Thread> callers = ports.stream().map(port -> new Thread(() -> call(port))).toList();
    List<Throwable> unhandled = new CopyOnWriteArrayList<>();
    vertx.exceptionHandler(unhandled::add);
    try (LogLines netty = LogLines.warningsOf("io.netty");
        LogLines core = LogLines.warningsOf("io.vertx")) {
      callers.forEach(Thread::start);
      try {
        for (int start = 0; start < STARTS; start++) {
          BalsaOptions options =
              TestMember.small(directory)
                  .setListenPeerUrl(urls.get(0))
                  .setListenClientUrls(List.of(urls.get(1)))
                  .setListenMetricsUrls(List.of(urls.get(2)));
          TestMember.start(vertx, options).stop();
        }
      } finally {
        isOver = true;
        for (Thread caller : callers) {
          caller.join();
        }
      }

      assertThat(unhandled).isEmpty();
      assertThat(netty.find("")).isEmpty();
      assertThat(core.find("")).allMatch(line -> line.contains("has been blocked"));
    }
  }

  /**
   * Keeps connecting. Each connection stays open until a few more are made, and then is closed or
   * reset.
   */
  private void call(int port) {
    Deque<Socket> open = new ArrayDeque<>();
    for (int i = 0; !isOver || !open.isEmpty(); i++) {
      try {
        if (isOver || open.size() == OPEN_MAX) {
          open.remove().close();
          continue;
        }
        Socket socket = new Socket();
        open.add(socket);
        socket.setSoLinger(i % 3 == 0, 0);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1_000);
        socket.getOutputStream().write(GREETINGS.get(i / 2 % GREETINGS.size()));
        socket.setSoTimeout(20);
        socket.getInputStream().read();
      } catch (IOException expected) {
        LockSupport.parkNanos(PAUSE_NANOS); // The port is closed, or has not answered yet.
      }
    }
  }

  private static byte[] http2Request() {
    Http2Frames frames = new Http2Frames();
    frames.request(1, Http2Frames.headers("GET", "/readyz", "text/plain"));
    return frames.toArray();
  }
}
