package io.balsa.sim;

import io.balsa.client.BalsaClient;
import io.balsa.client.Job;
import io.balsa.client.JobRun;
import io.balsa.sim.JobHistory.Stored;
import io.balsa.sim.flaws.JobFlaw;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;

/**
 * A simulated job whose times move with each deployment, and that an operator pauses, resumes and
 * triggers at random.
 *
 * <p>Every calendar is the same base calendar, delayed by less than half of its shortest period.
 * For half of the seeds, each time of a calendar has a delay of its own. So each run belongs to one
 * period of the base calendar, which is called its slot. The check counts the runs in each slot,
 * and knows nothing of the client's rule.
 */
final class ChangingJob {
  private static final int DELAY_MILLIS_MAX = JobPlan.PERIOD_SECONDS_MIN * 1_000 / 2;
  // Uneven delays also shorten periods, and must stay below half of what remains.
  private static final int UNEVEN_DELAY_MILLIS_MAX = JobPlan.PERIOD_SECONDS_MIN * 1_000 / 3;

  final JobPlan base;
  private final JobWorld world;
  private final Random random;
  private final boolean movesUnevenly;
  private final Map<Long, Optional<Long>> lastDoneByToken = new HashMap<>();

  ChangingJob(JobWorld world, long seed) {
    this.world = world;
    this.random = new Random(seed);
    this.movesUnevenly = seed % 4 == 1 || seed % 4 == 2;
    // A move matters most in the shortest period.
    List<Integer> seconds =
        movesUnevenly
            ? JobPlan.regular(JobPlan.PERIOD_SECONDS_MIN)
            : JobPlan.draw(random, true, false).seconds();
    this.base = new JobPlan("changing", true, seconds, random.nextInt(3), 0, 0);
  }

  void deploy(BalsaClient client, SimVerticle verticle) {
    int drawn = random.nextInt(DELAY_MILLIS_MAX);
    LongUnaryOperator move = slot -> slot + (movesUnevenly ? unevenDelay(slot, drawn) : drawn);
    Job job = client.job(base.name(), base.options().setCalendar(time -> timeAfter(time, move)));
    verticle.call(() -> job.schedule(run -> work(run, verticle)));
    commandLater(job, verticle);
  }

  /** Returns a delay near one of the two limits, so that many moves are as large as allowed. */
  private static int unevenDelay(long slot, int calendar) {
    SplittableRandom ofSlot = new SplittableRandom(slot * DELAY_MILLIS_MAX + calendar);
    int margin = 1 + ofSlot.nextInt(UNEVEN_DELAY_MILLIS_MAX / 10);
    return ofSlot.nextBoolean() ? margin : UNEVEN_DELAY_MILLIS_MAX - margin;
  }

  private LocalDateTime timeAfter(LocalDateTime time, LongUnaryOperator move) {
    long next = next(time.toInstant(ZoneOffset.UTC).toEpochMilli(), move);
    if (world.flaw == JobFlaw.WAITS_FOR_THE_OLD_PERIODS_END && isWithinDonePeriod(next)) {
      next = next(next, move);
    }
    return LocalDateTime.ofInstant(Instant.ofEpochMilli(next), ZoneOffset.UTC);
  }

  private long next(long millis, LongUnaryOperator move) {
    long inSlot = move.applyAsLong(base.startOf(millis));
    return inSlot > millis ? inSlot : move.applyAsLong(base.next(millis));
  }

  private boolean isWithinDonePeriod(long time) {
    JsonObject done =
        world.history().jsonAt(base, "record", world.history().revision()).getJsonObject("success");
    return done != null
        && time > done.getLong("periodStartMillis")
        && time < done.getLong("periodEndMillis");
  }

  private Future<Void> work(JobRun run, SimVerticle verticle) {
    lastDoneByToken.put(run.fencingToken(), Optional.ofNullable(run.lastDoneMillis()));
    boolean fails = world.isDisturbed() && random.nextInt(3) == 0;
    return verticle
        .delay(1 + random.nextInt(500))
        .compose(none -> fails ? Future.failedFuture("planted") : Future.succeededFuture());
  }

  private void commandLater(Job job, SimVerticle verticle) {
    verticle.after(
        1 + random.nextInt(8_000),
        () -> {
          if (!verticle.hasEnded()) {
            // A request before the first run would start a period outside of the calendar.
            boolean isActive =
                world.isDisturbed()
                    && world.history().doneAt(base, world.history().revision()) != null;
            switch (isActive ? random.nextInt(8) : -1) {
              case 0 -> job.pause();
              case 1 -> job.runNow();
              case 2, 3, 4 -> job.runAgain();
              default -> job.resume();
            }
            commandLater(job, verticle);
          }
        });
  }

  // ---- The check

  /** Checks the committed history, and returns how many runs have repeated a done period. */
  int check(JobHistory history) {
    Stored previous = null; // The last record with an open period.
    Map<Long, Optional<Long>> lastDoneByPeriod = new HashMap<>();
    long succeededAt = 0;
    JsonObject success = null;
    int repeats = 0;
    for (Stored stored : history.records(base)) {
      if (!Objects.equals(success, stored.json().getJsonObject("success"))) {
        success = stored.json().getJsonObject("success");
        succeededAt = stored.revision();
      }
      if (stored.openPeriod() == 0) {
        continue;
      }
      if (previous != null) {
        checkGap(history, previous, stored);
      }
      if (stored.token() != 0 && (previous == null || previous.token() != stored.token())) {
        repeats += checkStart(history, stored, succeededAt) ? 1 : 0;
        Optional<Long> lastDone = lastDoneByToken.get(stored.token());
        if (lastDoneByToken.containsKey(stored.token())) {
          Violation.unless(
              lastDoneByPeriod
                  .computeIfAbsent(stored.openPeriod(), first -> lastDone)
                  .equals(lastDone),
              "a run gets another lastDone than the first run of its period: %s",
              stored);
        }
      }
      previous = stored;
    }
    return repeats;
  }

  /** Returns whether the run repeats a done period. */
  private boolean checkStart(JobHistory history, Stored start, long succeededAt) {
    JsonObject control = history.jsonAt(base, "control", start.revision());
    Violation.unless(!control.getBoolean("paused", false), "a paused job begins a run: %s", start);
    boolean isRepeat = isDone(history, base.startOf(start.openPeriod()), start.revision());
    JsonObject request = control.getJsonObject("run");
    Violation.unless(
        !isRepeat
            || (request != null
                && request.getBoolean("repeat")
                && !request.equals(
                    history.jsonAt(base, "control", succeededAt).getJsonObject("run"))),
        "no command explains a double run: %s",
        start);
    return isRepeat;
  }

  private void checkGap(JobHistory history, Stored previous, Stored stored) {
    long from = base.startOf(previous.openPeriod());
    long to = base.startOf(stored.openPeriod());
    Violation.unless(
        to > from || stored.openPeriod() == previous.openPeriod(),
        "a slot gets a second period: %s after %s",
        stored,
        previous);
    List<JsonObject> pauses =
        history
            .jsonAt(base, "control", stored.revision())
            .getJsonArray("pauses", new JsonArray())
            .stream()
            .map(JsonObject.class::cast)
            .toList();
    int least = 0;
    int most = 0;
    for (long slot = from; slot < to; slot = base.next(slot)) {
      if (!isDone(history, slot, stored.revision())) {
        long earliestEnd = base.next(slot);
        long latestEnd = earliestEnd + DELAY_MILLIS_MAX;
        least += isPaused(pauses, latestEnd, earliestEnd) ? 0 : 1;
        // A withdrawn start may have been planned before the pause.
        most += !isPaused(pauses, earliestEnd, latestEnd) || stored.token() == 0 ? 1 : 0;
      }
    }
    long reported = stored.missed() - previous.missed();
    Violation.unless(
        reported >= least, "no warning or pause explains a gap: %s after %s", stored, previous);
    Violation.unless(
        reported <= most, "too many periods count as missed: %s after %s", stored, previous);
  }

  /** Returns whether a pause began before the first time, and lasted until the second time. */
  private static boolean isPaused(List<JsonObject> pauses, long before, long until) {
    return pauses.stream()
        .anyMatch(pause -> pause.getLong("from") < before && pause.getLong("until") >= until);
  }

  private boolean isDone(JobHistory history, long slot, long revision) {
    Long done = history.doneAt(base, revision);
    return done != null && base.startOf(done) == slot;
  }
}
