package io.balsa.port.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;
import java.util.List;

/** Joins pieces into one Vert.x buffer without copying them, which Vert.x's own API cannot do. */
public final class JoinedBuffers {
  // Less is copied: that is cheaper, and retains none of the pieces' spare room.
  private static final int SHARED_BYTES_MIN = 16 << 10;

  private JoinedBuffers() {}

  /**
   * Returns the remaining bytes of all pieces, in order. The pieces must have accessible arrays.
   * Neither their content nor the result may be modified afterwards.
   */
  public static Buffer of(List<ByteBuffer> pieces) {
    long length = 0;
    for (ByteBuffer piece : pieces) {
      length += piece.remaining();
    }
    if (length >= SHARED_BYTES_MIN) {
      return wrap(pieces);
    }
    Buffer copy = Buffer.buffer((int) length);
    for (ByteBuffer piece : pieces) {
      copy.appendBytes(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining());
    }
    return copy;
  }

  /** Works like {@link #of}, but never copies. */
  public static Buffer wrap(List<ByteBuffer> pieces) {
    return BufferInternal.buffer(Unpooled.wrappedBuffer(pieces.toArray(new ByteBuffer[0])));
  }

  /** Returns a buffer's bytes, without a copy if they are in one piece. */
  public static ByteBuffer unwrap(Buffer buffer) {
    return ((BufferInternal) buffer).getByteBuf().nioBuffer();
  }

  /** Returns the chunks of a received body as one buffer, which must not be modified. */
  public static Buffer ofChunks(List<Buffer> chunks) {
    if (chunks.size() == 1) {
      return chunks.get(0);
    }
    ByteBuf[] all =
        chunks.stream().map(chunk -> ((BufferInternal) chunk).getByteBuf()).toArray(ByteBuf[]::new);
    return BufferInternal.buffer(Unpooled.wrappedBuffer(all));
  }
}
