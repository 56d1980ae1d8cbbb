package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.vertx.core.Context;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Recognises threads that must not block. It goes by names, because the application's libraries may
 * be absent, or other copies than Balsa's.
 */
final class EventLoops {
  private static final String VERTX = "eventloop-thread-";
  private static final String NETTY = "EventLoopGroup-";
  private static final Set<String> TRANSPORTS = Set.of("nio", "epoll", "kQueue", "multiThreadIo");

  // Reactor's marker interface, which its Netty threads have too.
  private static final ClassValue<Boolean> IS_MARKED =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return type.getName().equals("reactor.core.scheduler.NonBlocking")
              || Stream.concat(
                      Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                  .anyMatch(this::get);
        }
      };

  private EventLoops() {}

  static boolean isCurrent() {
    Thread thread = Thread.currentThread();
    return Context.isOnEventLoopThread()
        || IS_MARKED.get(thread.getClass())
        || isNameOfLoop(thread.getName());
  }

  /** Each blocking call asks, so this uses no regular expression. */
  private static boolean isNameOfLoop(String name) {
    int group = name.indexOf(NETTY);
    return name.contains(VERTX) || (group > 0 && TRANSPORTS.contains(name.substring(0, group)));
  }

  /** Must precede any effect of a blocking call. */
  static void refuseToBlock() {
    MachineThreads.refuseCall();
    if (isCurrent()) {
      throw new IllegalStateException(
          "a blocking Balsa call would stall the event loop thread '"
              + Thread.currentThread().getName()
              + "': use the method that ends in Async, or a worker thread");
    }
  }
}
