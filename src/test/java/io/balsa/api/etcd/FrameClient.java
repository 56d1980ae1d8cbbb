package io.balsa.api.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;

/**
 * Calls the KV service in single frames of HTTP/2, and widens no window by itself. It sends its
 * frames together when it next waits for something.
 */
public final class FrameClient implements AutoCloseable {
  /** What has come on one stream; the headers include the trailers. */
  public record Answer(Map<String, String> headers, ByteBuf body) {
    public String status() {
      return headers.get("grpc-status");
    }

    public byte[] message() {
      assertThat(body.getInt(1)).isEqualTo(body.readableBytes() - 5);
      return ByteBufUtil.getBytes(body, 5, body.getInt(1));
    }
  }

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();
  private final Map<Integer, Answer> open = new HashMap<>();
  private final Map<Integer, Answer> ended = new HashMap<>();
  private int lastStream = -1;
  private long dataBytes;
  private boolean isPinging;

  public FrameClient(int port, Map<Character, Integer> settings)
      throws IOException, Http2Exception {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(20_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    out.write(ByteBufUtil.getBytes(Http2CodecUtil.connectionPrefaceBuf()));
    ByteBuf payload = Unpooled.buffer();
    settings.forEach((name, value) -> payload.writeShort(name).writeInt(value));
    write(Http2FrameTypes.SETTINGS, 0, 0, payload);
    decoder.maxHeaderTableSize(
        settings.getOrDefault(Http2CodecUtil.SETTINGS_HEADER_TABLE_SIZE, 4096));
  }

  /** Returns the stream of the call. */
  public int call(String method, Message request) throws IOException, Http2Exception {
    lastStream += 2;
    open.put(lastStream, new Answer(new HashMap<>(), Unpooled.buffer()));
    ByteBuf head = Unpooled.buffer();
    encoder.encodeHeaders(
        lastStream,
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .authority("localhost")
            .path("/etcdserverpb.KV/" + method)
            .set("content-type", "application/grpc"),
        head);
    write(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, lastStream, head);
    ByteBuf body = Unpooled.buffer().writeByte(0).writeInt(request.getSerializedSize());
    body.writeBytes(request.toByteArray());
    while (body.readableBytes() > Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE) {
      write(
          Http2FrameTypes.DATA,
          0,
          lastStream,
          body.readSlice(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE));
    }
    write(Http2FrameTypes.DATA, Http2Flags.END_STREAM, lastStream, body);
    return lastStream;
  }

  public void cancel(int stream) throws IOException {
    write(Http2FrameTypes.RST_STREAM, 0, stream, Unpooled.copyInt((int) Http2Error.CANCEL.code()));
  }

  /** Widens the window of a stream, or with 0 that of the connection. */
  public void widen(int stream, int bytes) throws IOException {
    write(Http2FrameTypes.WINDOW_UPDATE, 0, stream, Unpooled.copyInt(bytes));
  }

  public Answer await(int stream) throws IOException, Http2Exception {
    while (!ended.containsKey(stream)) {
      read();
    }
    return ended.get(stream);
  }

  /** All bytes of data so far, a round trip after at least so many have come. */
  public long dataBytesAfter(long least) throws IOException, Http2Exception {
    while (dataBytes < least) {
      read();
    }
    isPinging = true;
    write(Http2FrameTypes.PING, 0, 0, Unpooled.copyLong(0));
    while (isPinging) {
      read();
    }
    return dataBytes;
  }

  private void write(int type, int flags, int stream, ByteBuf payload) throws IOException {
    out.writeInt(payload.readableBytes() << 8 | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(ByteBufUtil.getBytes(payload));
  }

  private void read() throws IOException, Http2Exception {
    out.flush();
    int lengthAndType = in.readInt();
    Http2Flags flags = new Http2Flags(in.readByte());
    int stream = in.readInt();
    ByteBuf payload = Unpooled.wrappedBuffer(in.readNBytes(lengthAndType >>> 8));
    assertThat(payload.readableBytes()).isLessThanOrEqualTo(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
    switch ((byte) lengthAndType) {
      case Http2FrameTypes.DATA -> {
        dataBytes += payload.readableBytes();
        open.get(stream).body().writeBytes(payload);
      }
      case Http2FrameTypes.HEADERS -> {
        decoder
            .decodeHeaders(stream, payload.skipBytes(flags.getNumPriorityBytes()))
            .forEach(
                header ->
                    open.get(stream)
                        .headers()
                        .put(header.getKey().toString(), header.getValue().toString()));
        if (flags.endOfStream()) {
          ended.put(stream, open.remove(stream));
        }
      }
      case Http2FrameTypes.SETTINGS -> {
        if (!flags.ack()) {
          write(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0, Unpooled.EMPTY_BUFFER);
        }
      }
      case Http2FrameTypes.PING -> isPinging &= !flags.ack();
      default ->
          assertThat((byte) lengthAndType)
              .as("type of a frame")
              .isEqualTo(Http2FrameTypes.WINDOW_UPDATE);
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
