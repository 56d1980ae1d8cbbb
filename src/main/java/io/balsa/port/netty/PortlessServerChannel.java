package io.balsa.port.netty;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;

/**
 * Acts as a Netty server channel without opening a socket. It lets a Vert.x HTTP server start
 * without a port of its own, and serve connections that are handed over from another port.
 */
final class PortlessServerChannel extends AbstractServerChannel {
  private final ChannelConfig config =
      new DefaultChannelConfig(this) {
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
          return true; // Netty would otherwise log a warning for each socket option.
        }
      };
  private volatile SocketAddress address; // Null until it is bound.
  private volatile boolean isClosed;

  @Override
  public ChannelConfig config() {
    return config;
  }

  @Override
  public boolean isOpen() {
    return !isClosed;
  }

  @Override
  public boolean isActive() {
    return !isClosed && address != null;
  }

  @Override
  protected boolean isCompatible(EventLoop loop) {
    return true;
  }

  @Override
  protected SocketAddress localAddress0() {
    return address;
  }

  @Override
  protected void doBind(SocketAddress local) {
    address = local;
  }

  @Override
  protected void doClose() {
    isClosed = true;
  }

  @Override
  protected void doBeginRead() {
    // There is no socket to accept connections from.
  }
}
