package io.balsa.cli.server;

import io.balsa.data.Text;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.VertxException;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.threadchecker.BlockedThreadChecker;
import io.vertx.core.internal.threadchecker.BlockedThreadEvent;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs blocked threads as Vert.x does, but prints a thread's stack trace only once a minute. The
 * server checks its threads ten times a second, so a hung disk would otherwise flood the log.
 *
 * <p>This class is used only on the thread of Vert.x's blocked-thread checker.
 */
final class BlockedThreadLog implements Handler<BlockedThreadEvent> {
  private static final Logger LOG = LoggerFactory.getLogger(BlockedThreadChecker.LOGGER_NAME);
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Map<Thread, Long> tracedNanos =
      new WeakHashMap<>(); // How long each thread had been blocked at its last stack trace.

  static void install(Vertx vertx) {
    ((VertxInternal) vertx).blockedThreadChecker().setThreadBlockedHandler(new BlockedThreadLog());
  }

  @Override
  public void handle(BlockedThreadEvent event) {
    String line =
        Text.format(
            "Thread %s has been blocked for %d ms, time limit is %d ms",
            event.thread().getName(),
            TimeUnit.NANOSECONDS.toMillis(event.duration()),
            TimeUnit.NANOSECONDS.toMillis(event.maxExecTime()));
    Long traced = tracedNanos.get(event.thread());
    if (event.duration() <= event.warningExceptionTime()) {
      tracedNanos.remove(event.thread());
      LOG.warn("{}", line);
    } else if (traced == null
        || event.duration() < traced
        || event.duration() - traced >= REPEAT_NANOS) {
      tracedNanos.put(event.thread(), event.duration());
      Throwable stack = new VertxException("Thread blocked");
      stack.setStackTrace(event.thread().getStackTrace());
      LOG.warn("{}", line, stack);
    }
  }
}
