package io.balsa.jdk;

import io.balsa.bus.MachineThreads;
import io.vertx.core.Context;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Recognises threads that must not block. It goes by names, because the application's libraries may
 * be absent, or other copies than Balsa's.
 */
final class EventLoops {
  private static final Pattern THREAD_NAME =
      Pattern.compile("eventloop-thread-|^(nio|epoll|kQueue|multiThreadIo)EventLoopGroup-");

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
        || THREAD_NAME.matcher(thread.getName()).find();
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
