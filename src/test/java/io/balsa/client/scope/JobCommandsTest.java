package io.balsa.client.scope;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaClient;
import io.balsa.client.Job;
import io.balsa.client.JobInfo;
import io.balsa.client.JobRun;
import io.balsa.client.job.JobReport;
import io.balsa.client.spi.InternalClient;
import io.balsa.kit.LogLines;
import io.balsa.kit.Seed;
import io.balsa.sim.ClientCluster;
import io.vertx.core.Future;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks what an operator sees of commands, and of jobs that are held back, in simulated time. */
class JobCommandsTest {
  private static final long YEAR = Duration.ofDays(366).toMillis();

  private final ClientCluster cluster = new ClientCluster(Seed.of(JobCommandsTest.class));
  private final BalsaClient instance = cluster.client();
  private final InternalClient operator = cluster.client(cluster.link(), () -> {});
  private final Job job = operator.job("j", YEAR);
  private final List<JobRun> runs = new ArrayList<>();
  private final LogLines log = LogLines.of(BalsaClient.class.getPackage());

  @AfterEach
  void closeLog() {
    log.close();
  }

  private Future<Void> untilCancelled(JobRun run) {
    runs.add(run);
    return run.cancelled();
  }

  private JobReport report() {
    return cluster.await(operator.job("j").report());
  }

  @Test
  void aPauseBeforeTheFirstDeploymentWarnsAndHolds() {
    cluster.await(job.pause());

    assertThat(log.count("WARN", "no instance has scheduled", "job=j command=pause")).isOne();
    assertThat(report().wasScheduled()).isFalse();

    instance.job("j", YEAR).schedule(this::untilCancelled);
    cluster.advance(120_000);
    assertThat(runs).isEmpty();
    assertThat(report().wasScheduled()).isTrue();
    assertThat(cluster.await(operator.get("balsa/job/j/record")).version()).isOne();

    cluster.await(job.resume());
    assertThat(cluster.millisUntil("a run", () -> !runs.isEmpty())).isLessThan(500);
    assertThat(log.find("WARN")).hasSize(1);
  }

  @Test
  void theCallerAndEachInstanceLogAPauseOnce() {
    instance.job("j", YEAR).schedule(run -> Future.succeededFuture());
    cluster.advance(1_000);
    assertThat(cluster.await(job.pausedAtMillis())).isNull();

    cluster.await(job.pause());
    cluster.advance(120_000);
    Instant since = Instant.ofEpochMilli(cluster.await(job.pausedAtMillis()));
    cluster.await(job.resume());
    cluster.advance(120_000);

    assertThat(log.count("INFO", "stored a command", "job=j command=pause")).isOne();
    assertThat(log.count("INFO", "job is paused job=j since=" + since)).isOne();
    assertThat(log.count("INFO", "job is resumed job=j")).isOne();
  }

  @Test
  void aRepetitionDuringARunIsRefusedAndStoresNothing() {
    instance.job("j", YEAR).schedule(this::untilCancelled);
    cluster.until("a run", () -> !runs.isEmpty());

    assertThat(cluster.failure(job.runAgain())).hasMessageContaining("in progress");
    assertThat(cluster.failure(job.runAgain(0))).hasMessageContaining("in progress");

    assertThat(cluster.await(operator.get("balsa/job/j/control"))).isNull();
    cluster.await(job.runNow());
  }

  @Test
  void aNewJobThatWaitsForTheLimitIsListedAndBecomesOverdue() {
    instance.limitConcurrentJobRuns(1);
    instance.job("first", YEAR).schedule(this::untilCancelled);
    cluster.until("a run", () -> !runs.isEmpty());

    instance.job("j", YEAR).schedule(this::untilCancelled);
    cluster.advance(55_000);
    assertThat(cluster.await(operator.jobs())).extracting(JobInfo::name).contains("j");
    assertThat(report().info().warnings()).isEmpty();
    cluster.advance(10_000);

    assertThat(report().info().warnings()).containsOnlyKeys(JobInfo.OVERDUE);
  }
}
