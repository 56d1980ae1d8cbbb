package io.balsa.client.recipe;

import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.watch.BadValues;
import io.balsa.net.ForeignText;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the problems that one observer of typed values finds. A value that it cannot read is
 * logged and counted, and a value that may have a mistake is logged. This class is confined to the
 * observer's scheduler.
 */
final class ValueProblems {
  // Applications may have configured the logger by this name.
  private static final Logger LOG = LoggerFactory.getLogger(ValueStream.class);
  private static final int LINES_PER_MINUTE = 10;
  private static final long MINUTE_MILLIS = 60_000;

  private final BadValues badValues;
  private final Scheduler scheduler;
  private final String observed;
  private final Set<String> badKeys = new TreeSet<>();
  // Has only hash codes, because a rollout can give each of very many values a warning.
  private final Map<String, Integer> warningOfKey = new HashMap<>();
  // The limits are separate, so that harmless lines cannot hide a bad value.
  private final LineLimit badLines = new LineLimit("bad values");
  private final LineLimit otherLines = new LineLimit("corrected values and possible mistakes");

  /** Creates the empty record of an observer of this key or prefix. */
  ValueProblems(BadValues badValues, Scheduler scheduler, String observed) {
    this.badValues = badValues;
    this.scheduler = scheduler;
    this.observed = observed;
  }

  boolean hasBadValue() {
    return !badKeys.isEmpty();
  }

  /** Records a bad value. The effect says what the observer does about it. */
  void bad(String key, String effect, String reason) {
    if (badKeys.add(key)) {
      badValues.add(key);
    }
    if (badLines.allowsLine()) {
      LOG.warn(
          "{}; correct the key with balsa put, or restore its defaults with balsa del key=\"{}\" reason=\"{}\"",
          effect,
          ForeignText.of(key),
          ForeignText.of(reason));
    }
  }

  /** Records a good or deleted value. The warning is null if it has no possible mistake. */
  void good(String key, String warning) {
    if (badKeys.remove(key)) {
      badValues.remove(key);
      if (otherLines.allowsLine()) {
        LOG.info("the value is good again key=\"{}\"", ForeignText.of(key));
      }
    }
    if (warning == null) {
      warningOfKey.remove(key);
    } else if (isNew(key, warning) && otherLines.allowsLine()) {
      LOG.warn(
          "using a value that may have a mistake key=\"{}\" reason=\"{}\"",
          ForeignText.of(key),
          ForeignText.of(warning));
    }
  }

  private boolean isNew(String key, String warning) {
    Integer previous = warningOfKey.put(key, warning.hashCode());
    return previous == null || previous != warning.hashCode();
  }

  /** Logs a key below the prefix that no name stands for. */
  void unnamed(String key) {
    if (otherLines.allowsLine()) {
      LOG.warn(
          "leaving out a key whose name is empty or not UTF-8 key=\"{}\"", ForeignText.of(key));
    }
  }

  /** Forgets all values, because the observer has ended. */
  void clear() {
    badKeys.forEach(badValues::remove);
    badKeys.clear();
    warningOfKey.clear();
  }

  private final class LineLimit {
    private final String subject;
    private Deadline minute; // Null before the first line.
    private int lines;

    LineLimit(String subject) {
      this.subject = subject;
    }

    /** Returns whether a line may be logged now, and says so in the log when the limit begins. */
    boolean allowsLine() {
      if (minute == null || minute.hasPassed()) {
        minute = Deadline.in(MINUTE_MILLIS, scheduler);
        lines = 0;
      }
      if (lines++ == LINES_PER_MINUTE) {
        LOG.warn(
            "not logging further {} for up to a minute observed=\"{}\"",
            subject,
            ForeignText.of(observed));
      }
      return lines <= LINES_PER_MINUTE;
    }
  }
}
