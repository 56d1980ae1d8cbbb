package io.balsa.jdk;

import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.client.scope.Scopes;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import io.balsa.kit.LogLines;
import io.balsa.kit.TestUsers;
import io.balsa.kit.Transactions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the aspects of jobs that need the JDK API and a real member: threads, exceptions and users.
 */
class JobTest {
  private static final Duration YEAR = Duration.ofDays(366);

  private final BalsaMember balsa =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));

  @AfterEach
  void stop() {
    balsa.close();
  }

  private boolean hasWatches(int count) {
    String metrics = Http.get(balsa.clientPorts().get(0), "/metrics").body();
    return metrics.contains("\nbalsa_watches " + count + ".0\n");
  }

  @Test
  void noThreadLocalValueReachesALaterRun() {
    ThreadLocal<String> context = new InheritableThreadLocal<>();
    List<String> seen = new CopyOnWriteArrayList<>();

    balsa
        .job("j", Duration.ofMillis(10))
        .schedule(
            run -> {
              seen.add(String.valueOf(context.get()));
              context.set("customer 7");
            });

    until(() -> seen.size() >= 10);
    assertThat(seen).containsOnly("null");
  }

  @Test
  void aTimeoutInterruptsTheWork() {
    Job job = balsa.job("j", YEAR).timeout(Duration.ofMillis(20)).maxAttempts(1);

    job.schedule(run -> new CountDownLatch(1).await());

    until(() -> job.info().warnings().containsKey("failing"));
    assertThat(job.info().lastFailure().orElseThrow().message()).contains("timeout of 20 ms");
  }

  @Test
  void aNameIsTakenUntilItsRoutineIsClosedEvenWhileThatIsSuspended() {
    Job job = balsa.job("j", YEAR);
    Routine first = job.schedule(run -> {});
    RoutineGroup group = new RoutineGroup();
    group.add(first);
    group.suspend();

    assertThatThrownBy(() -> balsa.job("j", LocalTime.NOON).schedule(run -> {}))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("job 'j' is already scheduled");

    var _ = first.closeAsync();
    job.schedule(run -> {});
    first.close();
    assertThatThrownBy(() -> job.schedule(run -> {})).isInstanceOf(RefusedException.class);
    RoutineGroup open = new RoutineGroup();
    open.addAll(balsa);
    assertThat(open.routines()).hasSize(1);
  }

  @Test
  void aHandleReadsAndCommandsAJobByItsNameAlone() {
    Job job = balsa.job("j", YEAR);
    JobHandle handle = balsa.job("j");

    handle.pause();
    assertThat(job.runIfDue(run -> {})).isFalse();
    handle.resume();
    assertThat(job.runIfDue(run -> {})).isTrue();
    handle.runAgain();
    assertThat(job.runIfDue(run -> {})).isTrue();

    assertThat(handle.info().lastSuccess()).isPresent();
    assertThat(handle).isNotInstanceOf(Job.class);
    assertThatThrownBy(() -> balsa.job("a/b"))
        .isInstanceOfSatisfying(
            RefusedException.class, refusal -> assertThat(refusal.kind()).isEqualTo("invalid"));
  }

  @Test
  void aHandleRefusesToRunAMisspeltName() {
    JobHandle misspelt = balsa.job("biling");

    for (ThrowingCallable run : List.<ThrowingCallable>of(misspelt::runNow, misspelt::runAgain)) {
      assertThatThrownBy(run)
          .isInstanceOfSatisfying(
              RefusedException.class, no -> assertThat(no.kind()).isEqualTo("key-not-found"));
    }
    assertThat(balsa.jobs()).isEmpty();
  }

  @Test
  void aJobWithAStartLimitRunsLateOnlyOnRequest() {
    Job job = balsa.job("j", YEAR).startWithin(Duration.ofSeconds(1));

    assertThat(job.runIfDue(run -> {})).isFalse();
    job.runNow();
    assertThat(job.runIfDue(run -> {})).isTrue();
    assertThatThrownBy(() -> job.startWithin(Duration.ZERO))
        .hasMessage("startWithin: found PT0S, expected 1 s or more");
  }

  @Test
  void aTransactionMayLieInsideTheWorkButNotAroundIt() {
    Job job = balsa.job("j", YEAR);
    AtomicInteger commits = new AtomicInteger();

    assertThatThrownBy(() -> Transactions.run(() -> job.runIfDue(run -> {}), () -> {}))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("job 'j': runIfDue was called inside a transaction");
    assertThat(balsa.list("balsa/job/")).isEmpty();

    assertThat(job.runIfDue(run -> Transactions.run(() -> {}, commits::incrementAndGet))).isTrue();
    assertThat(commits).hasValue(1);
  }

  @Test
  void anImpossibleTtlIsRefusedAtOnceAndTheLongestIsServed() {
    Duration longest = Duration.ofHours(2_500_000);
    Job job = balsa.job("j", YEAR);

    assertThatThrownBy(() -> job.ttl(longest.plusNanos(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("at most 9000000000 s (285 years)");
    assertThatThrownBy(() -> balsa.election("e", longest.plusNanos(1)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(job.ttl(longest).runIfDue(run -> {})).isTrue();
  }

  @Test
  void theStoreTellsWhatHasHappened() {
    Job job = balsa.job("b", YEAR);
    ZoneId zone = ZoneId.of("Asia/Kolkata");
    Work<JobRun, IOException> failing =
        run -> {
          throw new IOException("no database");
        };
    assertThatThrownBy(() -> job.runIfDue(failing)).isInstanceOf(IOException.class);
    job.runIfDue(
        run -> {
          assertThat(run.attempt()).isEqualTo(2);
          assertThat(run.lastDone()).isEmpty();
          assertThat(job.info().running().orElseThrow().periodStart()).isEqualTo(run.periodStart());
        });
    balsa.job("a", LocalTime.of(3, 0)).zone(zone).runIfDue(run -> {});

    List<JobInfo> jobs = balsa.jobs();

    assertThat(jobs).extracting(JobInfo::name).containsExactly("a", "b");
    Instant next = jobs.get(0).next().orElseThrow();
    assertThat(next.atZone(zone).toLocalTime()).isEqualTo("03:00");
    JobInfo done = jobs.get(1);
    assertThat(done.lastFailure().orElseThrow().message())
        .isEqualTo("java.io.IOException: no database");
    assertThat(done.lastSuccess().orElseThrow().instance())
        .endsWith("pid " + ProcessHandle.current().pid());
    assertThat(done.lastDone()).contains(done.lastSuccess().orElseThrow().periodStart());
    assertThat(done.holder()).isEmpty();
  }

  @Test
  @Tag("extended")
  void aSuccessThatTheUserMayNotRecordIsNotRepeated() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    String root = users.token("root");
    AtomicInteger runs = new AtomicInteger();
    try (BalsaStore store =
            BalsaStore.connect(new ClientSettings().endpoints(users.url()).user("u", "upw"));
        LogLines log = LogLines.of(Scopes.class.getPackage())) {
      Job job = store.job("denied", YEAR);
      Runnable isRefused =
          () ->
              assertThatThrownBy(() -> job.runIfDue(run -> runs.incrementAndGet()))
                  .isInstanceOf(RefusedException.class)
                  .hasMessageEndingWith("the prefix balsa/job/denied/");
      isRefused.run();
      users.permit(root, "READ", "balsa/job/denied/", "balsa/job/denied0");
      isRefused.run();

      users.permit(root, "READWRITE", "balsa/job/denied/lock/", "balsa/job/denied/lock0");
      isRefused.run();
      assertThat(runs).hasValue(0);

      users.permit(root, "READWRITE", "balsa/job/denied/record", "balsa/job/denied/s");
      job.schedule(run -> runs.incrementAndGet());
      until(
          () ->
              log.count("WARN", "cannot record a successful run", "prefix balsa/job/denied/") == 1);
      assertThat(store.list("balsa/job/denied/lock/")).hasSize(1);

      users.permit(root, "READWRITE", "balsa/job/denied/done", "balsa/job/denied/e");
      until(() -> store.get("balsa/job/denied/done").isPresent());
      assertThat(runs).hasValue(1);
    }
  }

  @Test
  @Tag("extended")
  void aUserWhoMayNotReadTheControlRunsNothingUntilThatIsAllowed() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    String root = users.token("root");
    users.permit(root, "READWRITE", "balsa/job/j/done", "balsa/job/j/s");
    AtomicInteger runs = new AtomicInteger();
    try (BalsaStore store = Stores.as("u", Await.LIMIT, users.url());
        LogLines log = LogLines.of(Scopes.class.getPackage())) {
      Job job = store.job("j", YEAR);

      assertThatThrownBy(job::pause)
          .isInstanceOf(RefusedException.class)
          .hasMessageEndingWith("the prefix balsa/job/j/");
      assertThatThrownBy(() -> job.runIfDue(run -> runs.incrementAndGet()))
          .isInstanceOf(RefusedException.class)
          .hasMessageEndingWith("the prefix balsa/job/j/");
      job.schedule(run -> runs.incrementAndGet());
      until(() -> log.count("WARN", "job=j", "the prefix balsa/job/j/") == 1);
      assertThat(runs).hasValue(0);

      users.permit(root, "READ", "balsa/job/j/control", "balsa/job/j/d");
      until(() -> runs.get() == 1);
    }
  }

  @Test
  @Tag("extended")
  void commandsStillArriveAfterTheUserLosesThePermissionToWatchAllJobs() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    String root = users.token("root");
    users.permit(root, "READWRITE", "balsa/job/j", "balsa/job/k");
    users.permit(root, "READ", "balsa/job/", "balsa/job0");
    AtomicInteger runs = new AtomicInteger();
    try (BalsaStore store = Stores.as("u", Await.LIMIT, users.url())) {
      List<Job> jobs =
          IntStream.range(0, 8).mapToObj(i -> store.job("j" + i, time -> null)).toList();
      jobs.forEach(job -> job.schedule(run -> runs.incrementAndGet()));
      until(() -> balsa.jobs().size() == 8 && hasWatches(1));

      users.forbid(root, "balsa/job/", "balsa/job0");

      until("each job has its own watch", Duration.ofSeconds(20), () -> hasWatches(8));
      jobs.forEach(Job::runNow);
      until("all have run", Duration.ofSeconds(20), () -> runs.get() == 8);
    }
  }

  @Test
  @Tag("extended")
  void commandsReachTheJobsOfAUserWhoMayNotWatchAllJobs() {
    TestUsers users = new TestUsers(Stores.url(balsa)).enable();
    users.permit(users.token("root"), "READWRITE", "balsa/job/j", "balsa/job/k");
    AtomicInteger runs = new AtomicInteger();
    try (BalsaStore store = Stores.as("u", Await.LIMIT, users.url())) {
      List<Job> jobs =
          IntStream.range(0, 8).mapToObj(i -> store.job("j" + i, time -> null)).toList();
      jobs.forEach(job -> job.schedule(run -> runs.incrementAndGet()));
      until(() -> balsa.jobs().size() == 8);

      jobs.forEach(Job::runNow);

      until(
          "all run before their next periodic read", Duration.ofSeconds(40), () -> runs.get() == 8);
    }
  }
}
