package io.balsa.sim;

import io.balsa.client.JobOptions;
import java.time.LocalDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Holds a simulated job's options, and computes its periods for {@link JobOracle}.
 *
 * @param seconds the seconds of each minute at which a period starts
 * @param maxAttempts 0 for no limit
 * @param timeoutMillis 0 for no limit
 * @param startWithinMillis 0 for no limit
 */
record JobPlan(
    String name,
    boolean isCalendar,
    List<Integer> seconds,
    int maxAttempts,
    long timeoutMillis,
    long startWithinMillis) {
  static final int PERIOD_SECONDS_MIN = 4;
  private static final List<Integer> LENGTHS = List.of(PERIOD_SECONDS_MIN, 5, 6, 10);

  static JobPlan draw(Random random, boolean isCalendar, boolean isLimited) {
    return new JobPlan(
        (isLimited ? "limited-" : "") + (isCalendar ? "calendar" : "periodic"),
        isCalendar,
        isCalendar ? irregular(random) : regular(LENGTHS.get(random.nextInt(LENGTHS.size()))),
        isLimited ? 1 + random.nextInt(3) : 0,
        random.nextBoolean() ? 0 : 1_000 + random.nextInt(3_000),
        0);
  }

  /** Returns this job with a start limit that leaves time for a retry in the shortest period. */
  JobPlan withStartLimit() {
    return new JobPlan(name, isCalendar, seconds, maxAttempts, timeoutMillis, 3_500);
  }

  /** Returns whether the start limit lets a run of this period begin at this time. */
  boolean allowsStart(long period, long millis) {
    return startWithinMillis == 0 || millis <= period + startWithinMillis;
  }

  static List<Integer> regular(int length) {
    return IntStream.range(0, 60 / length).mapToObj(i -> i * length).toList();
  }

  private static List<Integer> irregular(Random random) {
    List<Integer> seconds = new ArrayList<>();
    for (int second = random.nextInt(3);
        second <= 60 - PERIOD_SECONDS_MIN;
        second += PERIOD_SECONDS_MIN + random.nextInt(6)) {
      seconds.add(second);
    }
    return seconds;
  }

  JobOptions options() {
    JobOptions options =
        new JobOptions()
            .setTtlSeconds(ClientProcess.TTL_SECONDS)
            .setMaxAttempts(maxAttempts)
            .setTimeoutMillis(timeoutMillis)
            .setStartWithinMillis(startWithinMillis);
    return isCalendar
        ? options.setCalendar(this::timeAfter)
        : options.setPeriodMillis(60_000 / seconds.size());
  }

  private LocalDateTime timeAfter(LocalDateTime time) {
    int second = time.getSecond();
    int next =
        seconds.stream().filter(each -> each > second).findFirst().orElse(60 + seconds.get(0));
    return time.truncatedTo(ChronoUnit.MINUTES).plusSeconds(next);
  }

  /** The start of the period that contains this time. */
  long startOf(long millis) {
    long second = millis / 1_000;
    while (!seconds.contains((int) (second % 60))) {
      second--;
    }
    return second * 1_000;
  }

  /** The first start after this time. */
  long next(long millis) {
    long second = millis / 1_000 + 1;
    while (!seconds.contains((int) (second % 60))) {
      second++;
    }
    return second * 1_000;
  }

  /** Returns whether a period may have another attempt after the given number. */
  boolean allowsMoreThan(long attempts) {
    return maxAttempts == 0 || attempts < maxAttempts;
  }
}
