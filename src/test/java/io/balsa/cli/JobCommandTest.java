package io.balsa.cli;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.failure;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.BalsaLock;
import io.balsa.client.JobInfo;
import io.balsa.client.JobOptions;
import io.balsa.client.LockOptions;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestJobs;
import io.balsa.kit.TestMember;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the commands {@code job}, {@code lock} and {@code doctor} handle jobs, on one member.
 */
class JobCommandTest {
  private static final String TIME = "20\\d\\d-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ";
  private static final String INSTANCE = "(\\S+ )?pid " + ProcessHandle.current().pid();
  private static final String ATTEMPT =
      TIME + " on " + INSTANCE + "( for \\d+ m?s)?, attempt %d of the period " + TIME;

  @TempMember private static TestMember member;
  private final MemberCommands cluster = new MemberCommands(member);
  private final TestJobs jobs = new TestJobs(member.client());

  @AfterEach
  void deleteJobs() {
    jobs.deleteAll();
  }

  @Test
  void listsEachJobWithItsFailureAndWarningsBelow() {
    jobs.fail("billing", 3, "database is down");
    jobs.fail("cleanup", 1, "cured");
    jobs.succeed("cleanup");
    jobs.begin("report");

    Console console = cluster.run("job", "list");

    assertThat(console.exitCode()).isZero();
    assertThat(console.out().lines())
        .satisfiesExactly(
            head ->
                assertThat(head)
                    .matches("NAME +RUNNING +LAST SUCCESS +TOOK +FAILURES +MISSED +NEXT +WARNINGS"),
            row -> assertThat(row).matches("billing +- +- +- +3 +0 +" + TIME + " +failing"),
            row ->
                assertThat(row)
                    .matches("cleanup +- +" + TIME + " +\\d+ m?s +0 +0 +" + TIME + " +-"),
            row -> assertThat(row).matches("report +" + INSTANCE + " for \\d+ m?s +- +- +0 +0 .*"),
            gap -> assertThat(gap).isEmpty(),
            note ->
                assertThat(note)
                    .matches(
                        "billing: last failure " + ATTEMPT.formatted(3) + ": database is down"),
            note ->
                assertThat(note)
                    .startsWith("warning: job billing, failing: 3 attempts in a row")
                    .endsWith("database is down"));
  }

  @Test
  void showsTheWholeRecordOfOneJob() {
    jobs.fail("billing", 1, "database is down");
    jobs.succeed("billing");
    jobs.succeed("billing-2");

    assertThat(cluster.run("job", "list", "billing").out())
        .matches(
            String.join(
                "\n",
                "name +billing",
                "running +-",
                "lock holder +-",
                "last success +" + ATTEMPT.formatted(2),
                "last failure +" + ATTEMPT.formatted(1) + ": database is down",
                "failures in a row +0",
                "last period done +" + TIME,
                "next period +" + TIME,
                "missed periods +0",
                "last period missed +-\n"));
    assertThat(listed(cluster.run("job", "list", "--json", "billing")))
        .isEqualTo(await(jobs.job("billing").info()));
  }

  @Test
  void aJobWhoseNextPeriodHasBegunIsDue() {
    JobOptions options = new JobOptions().setPeriodMillis(1_000);
    await(member.client().job("billing", options).runIfDue(_ -> Future.succeededFuture()));

    until(() -> cluster.run("job", "list").out().contains("due since "));

    assertThat(cluster.run("job", "list").out()).containsPattern(" 0 or more +due since " + TIME);
    assertThat(cluster.run("job", "list", "billing").out())
        .containsPattern("next period +due since " + TIME + "\nmissed periods +0 or more\n");
  }

  @Test
  void pausesResumesAndRepeatsAJob() {
    jobs.succeed("billing");

    assertThat(cluster.run("job", "pause", "billing").out()).isEqualTo("paused job billing\n");
    assertThat(cluster.run("job", "list").out()).containsPattern(" paused since " + TIME);
    Console doctor = cluster.run("doctor");
    assertThat(doctor.out()).containsPattern("info: job billing is paused since " + TIME);
    assertThat(doctor.exitCode()).as(doctor.out()).isZero();
    assertThat(cluster.run("job", "resume", "billing").exitCode()).isZero();
    assertThat(cluster.run("job", "run", "billing").err()).contains("done already");
    assertThat(cluster.run("job", "run", "billing", "--last-done=monday").err())
        .contains("with an offset");
    assertThat(cluster.run("job", "pause", "biling").err()).contains("no job biling");
    assertThat(
            cluster
                .run("job", "run", "billing", "--again", "--last-done=1970-01-01 01:01+01:00")
                .exitCode())
        .isZero();

    assertThat(jobs.begin("billing").scope().lastDoneMillis()).isEqualTo(60_000);
  }

  @Test
  void aJobThatOnlyAPauseHasCreatedIsMarkedAsNeverScheduled() {
    await(jobs.job("biling").pause());

    assertThat(cluster.run("job", "list").out()).contains("never scheduled, paused since ");
    assertThat(cluster.run("doctor").out()).contains("No instance has ever scheduled it");
    assertThat(cluster.run("job", "resume", "biling"))
        .isEqualTo(
            new Console(
                0,
                "resumed job biling\n",
                "warning: no instance has ever scheduled this job; check the name\n"));
  }

  @Test
  void duringARunARepetitionIsRefusedAndARequestGetsAWarning() {
    jobs.begin("billing");

    Console again = cluster.run("job", "run", "billing", "--again");
    Console plain = cluster.run("job", "run", "billing");

    assertThat(again.exitCode()).isOne();
    assertThat(again.err()).contains("a run has been in progress since");
    assertThat(plain.exitCode()).isZero();
    assertThat(plain.err()).contains("no further run follows");
  }

  @Test
  void refusesAnUnknownOrInvalidName() {
    assertThat(cluster.run("job", "list", "--json"))
        .isEqualTo(new Console(0, "{\"jobs\":[]}\n", ""));
    assertThat(cluster.run("job", "list", "billing"))
        .isEqualTo(new Console(4, "", "balsa: refused: the cluster has no job billing\n"));
    assertThat(cluster.run("job", "list", "a/b").exitCode()).isEqualTo(2);
  }

  @Test
  void printsUsersTextWithoutWhatATerminalObeys() {
    String message = "\u001b[2J\u009b\u202e\udb40\udc01\nsecond line";
    jobs.fail("billing", 3, message);
    cluster.put("balsa/job/z\u001b" + "n".repeat(3_000) + "/lock/1", "\u0007" + "h".repeat(50_000));

    Console json = cluster.run("job", "list", "--json");
    Console table = cluster.run("job", "list");

    assertThat(listed(json).lastFailure().message()).isEqualTo(message);
    assertThat(table.out()).contains("\\u001b[2J", "\\nsecond line").hasSizeLessThan(2_000);
    assertThat(
            json.out()
                + table.out()
                + cluster.run("job", "list", "billing").out()
                + cluster.run("doctor").out())
        .doesNotContainPattern("[\\p{C}&&[^\n]]");
  }

  private static JobInfo listed(Console console) {
    return new JobInfo(new JsonObject(console.out()).getJsonArray("jobs").getJsonObject(0));
  }

  @ParameterizedTest
  @CsvSource({"1999, 1999 ms", "2000, 2 s", "119999, 119 s", "120000, 2 min", "7200000, 2 h"})
  void durationsHaveTheLargestUnitThatFitsTwice(long millis, String text) {
    assertThat(JobText.duration(millis)).isEqualTo(text);
  }

  @Test
  void theDoctorMentionsAWarningAndStillEndsWithZero() {
    jobs.fail("billing", 3, "database is down");
    jobs.succeed("cleanup");

    Console console = cluster.run("doctor");

    assertThat(console.out())
        .containsOnlyOnce("info: job ")
        .contains(
            "info: job billing, failing: ", " job list --endpoints " + cluster.url + " billing\n");
    assertThat(console.exitCode()).as(console.out()).isZero();
  }

  @Test
  void aJobsLockIsListedAndBrokenByTheJobsName() {
    jobs.succeed("cleanup");
    TestJobs.Run run = jobs.begin("billing");

    assertThat(cluster.run("lock", "list").out().lines().skip(1))
        .singleElement()
        .asString()
        .matches("job/billing +holds +\\d+ +\\w+ +" + INSTANCE);
    assertThat(cluster.run("lock", "list", "--election").out()).hasLineCount(1);
    assertThat(cluster.run("lock", "break", "--semaphore", "billing", "--yes").exitCode())
        .isEqualTo(4);
    assertThat(cluster.run("lock", "break", "job/cleanup", "--yes"))
        .isEqualTo(new Console(4, "", "balsa: refused: nobody holds job/cleanup\n"));

    assertThat(cluster.run("lock", "break", "billing", "--yes").out())
        .matches("applied: job/billing taken from " + INSTANCE + "\n");

    await(run.scope().cancelled());
  }

  @Test
  void aLockAndAJobOfOneNameAreBrokenApart() {
    LockOptions options = new LockOptions().setHolder("web-1");
    BalsaLock first = await(member.client().lock("billing", options));
    TestJobs.Run run = jobs.begin("billing");
    assertThat(cluster.run("lock", "list", "billing").out().lines())
        .map(row -> row.split(" ", 2)[0])
        .containsExactly("NAME", "billing", "job/billing");

    assertThat(cluster.run("lock", "break", "billing", "--yes").out())
        .isEqualTo("applied: billing taken from web-1\n");
    failure(first.ended());
    assertThat(await(jobs.job("billing").info()).running()).isNotNull();

    BalsaLock second = await(member.client().lock("billing", options));
    assertThat(cluster.run("lock", "break", "job/billing", "--yes", "--json").out())
        .contains("\"name\":\"job/billing\"");
    await(run.scope().cancelled());
    assertThat(cluster.run("lock", "break", "billing", "--yes").exitCode()).isZero();
    failure(second.ended());
  }
}
