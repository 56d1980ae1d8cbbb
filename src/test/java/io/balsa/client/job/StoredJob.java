package io.balsa.client.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import io.balsa.client.KeyValue;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A base class for job tests. It holds the stored keys of one job, which a test changes as
 * application instances and operators would.
 */
abstract class StoredJob {
  static final long TOKEN = 7;
  static final JobOptions DAILY = every(Duration.ofDays(1));
  static final JobOptions AT_THREE = new JobOptions().setTimeOfDay("3:00");

  KeyValue done;
  KeyValue record;
  KeyValue lock;
  KeyValue control;
  boolean isScheduled;
  JobRecord begun;

  static JobOptions every(Duration length) {
    return new JobOptions().setPeriodMillis(length.toMillis());
  }

  /** Parses a day and time in January 2030, such as {@code 10T03:00}, or a full instant. */
  static long at(String time) {
    return Instant.parse(time.endsWith("Z") ? time : "2030-01-" + time + ":00Z").toEpochMilli();
  }

  static KeyValue key(String name, String value) {
    return new KeyValue(
        Buffer.buffer("balsa/job/j/" + name), Buffer.buffer(value), TOKEN, TOKEN, 1, null);
  }

  void setDone(String time) {
    done = key("done", Instant.ofEpochMilli(at(time)).toString());
  }

  void store(JobRecord next) {
    record = key("record", next.toJson().encode());
  }

  JobState state() {
    return new JobState(1, done, record, lock, control);
  }

  JobPlanner.Step step(JobOptions options, String now) {
    JobPlanner planner = new JobPlanner(options, isScheduled);
    if (planner.step(state(), at(now)) instanceof JobPlanner.Register) {
      store(planner.registered(state(), at(now)));
    }
    return planner.step(state(), at(now));
  }

  JobPlanner.Run begin(JobOptions options, String now) {
    JobPlanner.Step step = step(options, now);
    assertThat(step).isInstanceOf(JobPlanner.Run.class);
    begun =
        new JobPlanner(options, isScheduled)
            .begun(state(), (JobPlanner.Run) step, TOKEN, "web-1", at(now));
    store(begun);
    lock = key("lock/1", "web-1");
    return (JobPlanner.Run) step;
  }

  JobPlanner.Run succeed(JobOptions options, String now) {
    JobPlanner.Run run = begin(options, now);
    done = key("done", Instant.ofEpochMilli(run.start()).toString());
    end(new JobPlanner(options, isScheduled).succeeded(begun, run, 250));
    return run;
  }

  JobPlanner.Run fail(JobOptions options, String now) {
    JobPlanner.Run run = begin(options, now);
    end(begun.failed(250, "no database"));
    return run;
  }

  void end(JobRecord next) {
    store(next);
    lock = null;
  }

  JobInfo info(String now) {
    List<KeyValue> keys = Stream.of(done, record, lock, control).filter(Objects::nonNull).toList();
    JobInfo info = JobReport.of(keys, at(now)).get(0).info();
    assertThat(new JobInfo(new JsonObject(info.toJson().encode()))).isEqualTo(info);
    return info;
  }

  static JobPlanner.Wait waitsUntil(String time) {
    return new JobPlanner.Wait(at(time));
  }

  void apply(JobAction action, String now) {
    control = key("control", action.applyTo(state(), at(now)).toJson().encode());
  }
}
