package io.balsa.port.netty;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.channel.ChannelFactory;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import io.vertx.core.spi.transport.Transport;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/**
 * Wraps a Vert.x instance so that Balsa can configure the Netty bootstrap of each server or client
 * created through the wrapper, for example to set a buffer allocator.
 */
final class BootstrapInterceptor extends VertxWrapper {
  private final Transport transport;

  /** Calls {@code configure} after Vert.x has set its own options. */
  BootstrapInterceptor(Vertx vertx, Consumer<AbstractBootstrap<?, ?>> configure) {
    this(vertx, configure, /* hasPorts= */ true);
  }

  /**
   * Creates a wrapper that can also keep its servers from opening a socket.
   *
   * @param hasPorts false to make servers listen on a {@link PortlessServerChannel}
   */
  BootstrapInterceptor(Vertx vertx, Consumer<AbstractBootstrap<?, ?>> configure, boolean hasPorts) {
    super((VertxInternal) vertx);
    this.transport =
        (Transport)
            Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> {
                  if (!hasPorts && method.getName().equals("serverChannelFactory")) {
                    return (ChannelFactory<PortlessServerChannel>) PortlessServerChannel::new;
                  }
                  Object result = invoke(delegate.transport(), method, arguments);
                  if (arguments != null
                      && arguments[arguments.length - 1] instanceof AbstractBootstrap<?, ?> last) {
                    configure.accept(last);
                  }
                  return result;
                });
  }

  @Override
  public Transport transport() {
    return transport;
  }

  private static Object invoke(Transport transport, Method method, Object[] arguments)
      throws Throwable {
    try {
      return method.invoke(transport, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
