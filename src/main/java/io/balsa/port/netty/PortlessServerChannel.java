package io.balsa.port.netty;

import io.netty.channel.AbstractServerChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;

/** Stands for the listening socket of a server that gets its connections from another port. */
final class PortlessServerChannel extends AbstractServerChannel {
  private final ChannelConfig config =
      new DefaultChannelConfig(this) {
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
          return true; // Netty would warn of each option for sockets.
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
    // It accepts nothing.
  }
}
