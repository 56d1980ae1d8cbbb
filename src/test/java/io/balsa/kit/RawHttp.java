package io.balsa.kit;

import io.vertx.core.json.JsonObject;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * HTTP/1.1 over one blocking socket, with nothing normalised: what a test writes is what is sent. A
 * broken connection is an {@link UncheckedIOException}.
 */
public final class RawHttp implements Closeable {
  private static final int CONNECT_MILLIS = 5_000;
  // Above the interval of a watch's progress events.
  private static final int TIMEOUT_MILLIS = 20_000;

  private final Socket socket;
  private final InputStream in;

  /** A response; the names of its headers are in lower case. */
  public record Answer(int status, Map<String, String> headers, byte[] body) {
    /** The body as UTF-8. */
    public String text() {
      return new String(body, StandardCharsets.UTF_8);
    }

    /** The body as JSON. */
    public JsonObject json() {
      return new JsonObject(text());
    }

    /** Null if it is missing. */
    public String header(String name) {
      return headers.get(name.toLowerCase(Locale.ROOT));
    }

    @Override
    public String toString() {
      return status + " " + new String(body, 0, Math.min(300, body.length), StandardCharsets.UTF_8);
    }
  }

  /** Connects on loopback. */
  public RawHttp(int port) {
    this("127.0.0.1", port, 0);
  }

  /** Connects with a receive buffer of this size; 0 for the default. */
  public RawHttp(String host, int port, int receiveBufferBytes) {
    try {
      socket = connect(host, port, receiveBufferBytes);
      in = new BufferedInputStream(socket.getInputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Socket connect(String host, int port, int receiveBufferBytes) throws IOException {
    Socket socket = new Socket();
    if (receiveBufferBytes > 0) {
      socket.setReceiveBufferSize(receiveBufferBytes);
    }
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
    return socket;
  }

  /** One request on a connection of its own. */
  public static Answer once(
      int port, String method, String target, byte[] body, String... headers) {
    return once(port, client -> client.write(method, target, body, headers));
  }

  /** Sends these bytes on a connection of their own, and reads one response. */
  public static Answer once(int port, byte[] request) {
    return once(port, client -> client.write(request));
  }

  private static Answer once(int port, Consumer<RawHttp> request) {
    try (RawHttp client = new RawHttp(port)) {
      try {
        request.accept(client);
      } catch (UncheckedIOException cutOff) {
        // The server may have refused the request before all of it was sent.
      }
      return client.read(false);
    }
  }

  /** Sends a request without a body, and reads the response. */
  public Answer send(String method, String target, String... headers) {
    return send(method, target, null, headers);
  }

  /** Sends a request, and reads the response. */
  public Answer send(String method, String target, byte[] body, String... headers) {
    write(method, target, body, headers);
    return read(method.equals("HEAD"));
  }

  /** Sends a request; with a body that is not null, also its length. Headers are whole lines. */
  public void write(String method, String target, byte[] body, String... headers) {
    StringBuilder head =
        new StringBuilder(method + " " + target + " HTTP/1.1\r\nHost: localhost\r\n");
    for (String header : headers) {
      head.append(header).append("\r\n");
    }
    if (body != null) {
      head.append("Content-Length: ").append(body.length).append("\r\n");
    }
    write(head + "\r\n");
    if (body != null) {
      write(body);
    }
  }

  /** Sends one byte for each character. */
  public void write(String text) {
    write(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Sends these bytes. */
  public void write(byte[] bytes) {
    try {
      socket.getOutputStream().write(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a response, or only its head. */
  public Answer read(boolean headOnly) {
    int status = Integer.parseInt(readLine().split(" ")[1]);
    Map<String, String> headers = new TreeMap<>();
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      int colon = line.indexOf(':');
      headers.put(
          line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 1).strip());
    }
    if (headOnly || status == 304 || status == 100) {
      return new Answer(status, headers, new byte[0]);
    }
    if (!"chunked".equals(headers.get("transfer-encoding"))) {
      return new Answer(
          status, headers, readFully(Integer.parseInt(headers.get("content-length"))));
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (byte[] chunk = readChunk(); chunk.length > 0; chunk = readChunk()) {
      body.writeBytes(chunk);
    }
    return new Answer(status, headers, body.toByteArray());
  }

  /** The next chunk of a chunked body; empty at its end. */
  byte[] readChunk() {
    byte[] chunk = readFully(Integer.parseInt(readLine(), 16));
    readLine();
    return chunk;
  }

  /** Whether the server has closed the connection, after reading what it still sent. */
  public boolean isClosedByServer() {
    try {
      in.readAllBytes();
      return true;
    } catch (IOException e) {
      return !(e instanceof SocketTimeoutException);
    }
  }

  private String readLine() {
    StringBuilder line = new StringBuilder();
    for (byte next = readFully(1)[0]; next != '\n'; next = readFully(1)[0]) {
      line.append((char) (next & 0xff));
    }
    return line.toString().strip();
  }

  private byte[] readFully(int size) {
    try {
      byte[] bytes = new byte[size];
      if (in.readNBytes(bytes, 0, size) < size) {
        throw new EOFException("the connection was closed before the response was complete");
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
