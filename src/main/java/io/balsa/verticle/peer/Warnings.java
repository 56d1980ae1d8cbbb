package io.balsa.verticle.peer;

import io.balsa.net.ForeignText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Logs a problem once at WARN and its repetitions at DEBUG, because a misconfigured peer retries
 * for hours. A problem that recurs after it has ended is logged at WARN again, but only a few times
 * an hour, because a peer may flap. The number of remembered texts is limited, because some come
 * from outside.
 */
final class Warnings {
  private static final int TEXTS_MAX = 256;
  private static final int WARNINGS_PER_WINDOW_MAX = 3;
  private static final long WINDOW_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final class Problem {
    final String peer;
    boolean isReported; // Since it last ended.
    long windowStartNanos;
    int warningsInWindow;

    Problem(String peer, long nowNanos) {
      this.peer = peer;
      this.windowStartNanos = nowNanos;
    }

    /** Whether this occurrence is logged at WARN. */
    boolean report(long nowNanos) {
      if (isReported) {
        return false;
      }
      if (nowNanos - windowStartNanos >= WINDOW_NANOS) {
        windowStartNanos = nowNanos;
        warningsInWindow = 0;
      }
      if (warningsInWindow < WARNINGS_PER_WINDOW_MAX) {
        warningsInWindow++;
        isReported = true;
      }
      return isReported;
    }
  }

  private final Logger log;
  private final LongSupplier nanos;
  private final Map<String, Problem> problems = // By text.
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Problem> eldest) {
          return size() > TEXTS_MAX;
        }
      };

  Warnings(Logger log) {
    this(log, System::nanoTime);
  }

  Warnings(Logger log, LongSupplier nanos) {
    this.log = log;
    this.nanos = nanos;
  }

  /**
   * Logs a problem.
   *
   * @param peer the member id or host that has it
   * @param words may contain text of others
   */
  void warn(String peer, String words) {
    String text = ForeignText.of(words);
    long now = nanos.getAsLong();
    if (problems.computeIfAbsent(text, none -> new Problem(peer, now)).report(now)) {
      log.warn("{}", text);
    } else {
      log.debug("{}", text);
    }
  }

  /** The peer's problems have ended: each is logged at WARN if it recurs. */
  void forget(String peer) {
    for (Problem problem : problems.values()) {
      if (problem.peer.equals(peer)) {
        problem.isReported = false;
      }
    }
  }
}
