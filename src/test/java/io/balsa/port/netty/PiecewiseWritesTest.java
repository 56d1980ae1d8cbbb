package io.balsa.port.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import java.io.ByteArrayOutputStream;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PiecewiseWritesTest {
  private final Deque<ChannelPromise> untaken = new ArrayDeque<>();
  private final ByteArrayOutputStream given = new ByteArrayOutputStream();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(new SlowSocket(), new PiecewiseWrites());

  private final class SlowSocket extends ChannelOutboundHandlerAdapter {
    @Override
    public void write(ChannelHandlerContext context, Object piece, ChannelPromise promise) {
      given.writeBytes(ByteBufUtil.getBytes((ByteBuf) piece));
      untaken.add(promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
      // Drop the flush, or the EmbeddedChannel would run the tasks that are meant for later.
    }
  }

  @Test
  void theSocketGetsOnePieceAtATime() {
    byte[] bytes = new byte[200_000];
    new Random(1).nextBytes(bytes);
    ByteBuf large = Unpooled.wrappedBuffer(bytes, 9, 199_991);

    ChannelFuture first = channel.write(Unpooled.wrappedBuffer(bytes, 0, 9));
    ChannelFuture second = channel.writeAndFlush(large);

    assertThat(large.refCnt()).isZero();
    assertThat(given.size()).isEqualTo(61_440);
    assertThat(first.isDone()).isFalse();
    assertThat(channel.isWritable()).isFalse();

    untaken.remove().setSuccess();
    assertThat(given.size()).isEqualTo(122_880);
    assertThat(first.isSuccess()).isTrue();

    untaken.remove().setSuccess();
    assertThat(channel.isWritable()).isTrue();
    untaken.remove().setSuccess();
    assertThat(second.isDone()).isFalse();
    untaken.remove().setSuccess();
    assertThat(second.isSuccess()).isTrue();
    assertThat(given.toByteArray()).isEqualTo(bytes);
  }

  /** Vert.x holds back the writes of a stream until Netty says that it is writable. */
  @Test
  void aStreamWhoseWindowOpensDuringAShortBacklogIsToldThatItMayWrite() throws Http2Exception {
    Http2Connection connection = new DefaultHttp2Connection(true);
    Http2RemoteFlowController flow = new DefaultHttp2RemoteFlowController(connection);
    List<Boolean> told = new ArrayList<>();
    flow.listener(changed -> told.add(flow.isWritable(changed)));
    channel
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelWritabilityChanged(ChannelHandlerContext context)
                  throws Http2Exception {
                flow.channelWritabilityChanged();
              }
            });
    flow.channelHandlerContext(channel.pipeline().lastContext());
    Http2Stream stream = connection.remote().createStream(3, false);
    flow.incrementWindowSize(stream, -flow.windowSize(stream));
    assertThat(told).endsWith(false);

    // Unlike the channel, its pipeline runs no pending task.
    ChannelFuture large =
        channel.pipeline().writeAndFlush(Unpooled.wrappedBuffer(new byte[200_000]));
    flow.incrementWindowSize(stream, 1_000);
    while (!untaken.isEmpty()) {
      untaken.remove().setSuccess();
    }
    channel.runPendingTasks();

    assertThat(large.isSuccess()).isTrue();
    assertThat(given.size()).isEqualTo(200_000);
    assertThat(told).endsWith(true);
  }

  @Test
  void anEmptyWriteCompletesAfterThoseBeforeIt() {
    ChannelFuture first = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[1]));
    ChannelFuture empty = channel.writeAndFlush(Unpooled.EMPTY_BUFFER);

    untaken.remove().setSuccess();
    assertThat(first.isSuccess()).isTrue();
    assertThat(empty.isDone()).isFalse();
    untaken.remove().setSuccess();
    assertThat(empty.isSuccess()).isTrue();
  }

  @Test
  void closingFailsTheWritesThatWait() {
    channel.pipeline().remove(SlowSocket.class);
    ChannelFuture large = channel.write(Unpooled.wrappedBuffer(new byte[2_000_000]));
    ChannelFuture small = channel.write(Unpooled.wrappedBuffer(new byte[1]));

    channel.close().syncUninterruptibly();

    assertThat(List.of(large, small))
        .allMatch(write -> write.cause() instanceof ClosedChannelException);
  }
}
