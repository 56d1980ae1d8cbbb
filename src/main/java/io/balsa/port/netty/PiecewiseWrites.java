package io.balsa.port.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Writes outgoing heap buffers to a socket in pieces of at most 60 KiB, one at a time, to limit the
 * use of direct memory.
 *
 * <p>Netty would pass all queued data to one system call. The JDK would copy that data into direct
 * memory, which the thread then keeps.
 *
 * <p>A write completes when the piece with its last byte has been written. The channel reports
 * itself as not writable while more than one piece is waiting.
 */
final class PiecewiseWrites extends ChannelDuplexHandler {
  // This is below Netty's high water mark, so that writability does not flip twice for each piece.
  static final int PIECE_BYTES = 60 << 10;
  private static final int WRITABILITY_INDEX = 31; // Netty's traffic shapers use 1 to 3.

  private record Piece(ByteBuf bytes, List<ChannelPromise> writes) {}

  private final Deque<Piece> waiting = new ArrayDeque<>(2);
  private boolean isSending;

  /**
   * Adds this handler next to the socket. Call this after every other outbound handler that uses
   * {@code addFirst}, such as the TLS handler.
   */
  static void install(Channel channel) {
    channel.pipeline().addFirst(new PiecewiseWrites());
  }

  /** Copies the bytes: a short TLS record would hold a buffer of 16 KiB while it waits. */
  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    ByteBuf bytes = (ByteBuf) message;
    try {
      int at = bytes.readerIndex();
      do {
        int rest = bytes.writerIndex() - at;
        ByteBuf piece = pieceWithRoom(rest);
        int count = Math.min(rest, piece.maxWritableBytes());
        piece.writeBytes(bytes, at, count);
        at += count;
      } while (at < bytes.writerIndex());
    } finally {
      bytes.release();
    }
    waiting.getLast().writes().add(promise);
    updateWritability(context);
    if (!context.channel().isOpen()) {
      sendNext(context); // Fails the write.
    }
  }

  private ByteBuf pieceWithRoom(int wantedBytes) {
    if (waiting.isEmpty() || waiting.getLast().bytes().maxWritableBytes() == 0) {
      ByteBuf bytes = Unpooled.buffer(Math.min(wantedBytes, PIECE_BYTES), PIECE_BYTES);
      waiting.add(new Piece(bytes, new ArrayList<>()));
    }
    return waiting.getLast().bytes();
  }

  @Override
  public void flush(ChannelHandlerContext context) {
    sendNext(context);
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    sendNext(context); // Fails the writes that were never flushed.
    context.fireChannelInactive();
  }

  private void sendNext(ChannelHandlerContext context) {
    if (isSending || waiting.isEmpty()) {
      return;
    }
    isSending = true;
    Piece piece = waiting.remove();
    updateWritability(context);
    context.write(piece.bytes()).addListener(sent -> complete(context, piece, sent.cause()));
    context.flush();
  }

  private void complete(ChannelHandlerContext context, Piece piece, Throwable failure) {
    for (ChannelPromise write : piece.writes()) {
      if (failure == null) {
        write.trySuccess();
      } else {
        write.tryFailure(failure);
      }
    }
    isSending = false;
    sendNext(context);
  }

  /**
   * Updates the channel's writability, and reports its loss at once. Netty would report it in a
   * later task, when the channel may be writable again. HTTP/2 flow control would then see no
   * change, and never wake a stream whose window opened in between.
   */
  private void updateWritability(ChannelHandlerContext context) {
    ChannelOutboundBuffer queue = context.channel().unsafe().outboundBuffer(); // Null once closed.
    if (queue != null) {
      boolean wasWritable = queue.isWritable();
      queue.setUserDefinedWritability(WRITABILITY_INDEX, waiting.size() <= 1);
      if (wasWritable && !queue.isWritable()) {
        context.fireChannelWritabilityChanged();
      }
    }
  }
}
