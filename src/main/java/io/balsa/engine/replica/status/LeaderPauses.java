package io.balsa.engine.replica.status;

import io.balsa.data.Text;
import io.balsa.engine.request.Reply.Warning;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when the leader's process pauses repeatedly, for example because of garbage collection or a
 * CPU limit. Pauses shorter than the election timeout cause no election, but delay every write in
 * the cluster.
 */
final class LeaderPauses {
  private static final Logger LOG = LoggerFactory.getLogger(LeaderPauses.class);
  private static final long WINDOW_NANOS = 60_000_000_000L;
  private static final long WARN_NANOS = 5_000_000_000L;
  // The threshold for clearing is lower, so that the warning does not flap.
  private static final long CLEAR_NANOS = WARN_NANOS / 2;
  // Caps how much one pause counts, so that a few long pauses do not trigger the warning.
  private static final long COUNTED_NANOS_MAX = 1_000_000_000L;

  private record Pause(long endNanos, long nanos) {}

  private final String name;
  private final Deque<Pause> pauses = new ArrayDeque<>(); // Within the window, the oldest first.
  private boolean isWarning;

  LeaderPauses(String name) {
    this.name = name;
  }

  /** Records a pause of the leader's process that has just ended. */
  void add(long nanos, long nowNanos) {
    forgetOld(nowNanos);
    pauses.add(new Pause(nowNanos, nanos));
    if (!isWarning && countedNanos() >= WARN_NANOS) {
      isWarning = true;
      LOG.warn("{}", detail());
    }
  }

  /** Returns the warning for the leader's status, if it applies. */
  Optional<Warning> warning(long nowNanos) {
    forgetOld(nowNanos);
    return isWarning
        ? Optional.of(new Warning(Warning.LEADER_PAUSING, detail()))
        : Optional.empty();
  }

  private void forgetOld(long nowNanos) {
    while (!pauses.isEmpty() && nowNanos - pauses.element().endNanos() > WINDOW_NANOS) {
      pauses.remove();
    }
    isWarning = isWarning && countedNanos() >= CLEAR_NANOS;
  }

  private long countedNanos() {
    return pauses.stream().mapToLong(pause -> Math.min(pause.nanos(), COUNTED_NANOS_MAX)).sum();
  }

  private String detail() {
    return Text.format(
        "the process of leader %s paused %d times in the last minute, for at least %d ms in all, and writes waited for it:"
            + " raise its CPU limit, check its GC pauses and swapping, or give it a lower leader-priority than the other voters",
        name, pauses.size(), pauses.stream().mapToLong(Pause::nanos).sum() / 1_000_000);
  }
}
