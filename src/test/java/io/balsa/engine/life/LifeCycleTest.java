package io.balsa.engine.life;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.InvariantException;
import io.balsa.engine.life.Failure.Kind;
import io.balsa.engine.life.LifeCycle.State;
import io.balsa.engine.membership.join.JoinReason;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.Identity;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the aspects of {@link LifeCycle} that the simulator does not show: the order of steps, and
 * failures to release resources.
 */
class LifeCycleTest {
  private static final Identity MEMBER = new Identity(1, 2, "a");
  private static final JoinStep ADMITTED = new JoinStep.Admitted(MEMBER, Optional.empty());
  private static final Run.Released RELEASED = new Run.Released(true, Optional.empty());

  private RecordingProcess process = new RecordingProcess(false);

  private State state() {
    return process.cycle.state();
  }

  private void resume() {
    process.complete("open");
    process.complete("inspect", new Run.Contents(Optional.of(MEMBER), false, Optional.empty()));
    process.complete("resume", ADMITTED);
    process.complete("startEngine");
  }

  private void serve() {
    process.cycle.start();
    resume();
    assertThat(state()).isEqualTo(State.SERVING);
    process.takeCalls();
  }

  private void fail(Kind kind) {
    process.cycle.failed(process.run, new Failure(kind, new Exception("planted")));
    process.complete("release", RELEASED);
  }

  private void heal() {
    process.complete("open");
    process.complete("permitHealing", new JoinReason.Damaged(Optional.empty(), false));
    assertThat(process.argumentOf("enroll"))
        .isEqualTo(new JoinReason.Damaged(Optional.of(MEMBER), false));
    assertThat(process.takeCalls()).as("before the admission").doesNotContain("setAsideDamaged");
    process.complete("enroll", ADMITTED);
    process.complete("setAsideDamaged");
    process.complete("create");
    process.complete("startEngine");
  }

  @Test
  void aGracefulStopHandsOverServesOnAndThenReleases() {
    serve();

    process.cycle.announceStop();
    process.cycle.announceStop();
    assertThat(state()).isEqualTo(State.HANDING_OVER);
    assertThat(process.takeCalls()).containsExactly("announceStop");
    process.cycle.dismissed(process.run);
    assertThat(process.argumentOf("handedOver")).isEqualTo(false);
    process.cycle.beginStop();
    assertThat(process.takeCalls()).containsExactly("handedOver", "stopProbing", "beginStop");
    process.cycle.stop();
    process.complete("findShutdownBackupDue", false);
    assertThat(process.takeCalls())
        .containsSubsequence("refuseCalls", "release")
        .doesNotContain("takeShutdownBackup");
    process.complete("release", RELEASED);
    process.advance(60_000);

    assertThat(process.takeCalls()).containsExactly("ended");
  }

  @Test
  void aLastVoterLeavesConsensusBacksUpAndOnlyThenReleases() {
    serve();
    process.cycle.announceStop();
    process.cycle.dismissed(process.run);
    process.cycle.stop();
    process.takeCalls();

    process.complete("findShutdownBackupDue", true);
    assertThat(process.takeCalls()).containsExactly("leaveConsensus");
    process.complete("leaveConsensus");
    process.cycle.forbidRuns(); // As when Vert.x closes.
    process.cycle.stop();
    assertThat(process.takeCalls()).contains("takeShutdownBackup").doesNotContain("release");
    process.complete("takeShutdownBackup");
    process.complete("release", RELEASED);

    assertThat(state()).isEqualTo(State.ENDED);
  }

  @Test
  void aRemovedMemberTakesNoShutdownBackup() {
    serve();
    process.cycle.announceStop();

    process.cycle.removed(process.run);

    assertThat(process.takeCalls()).contains("release").doesNotContain("findShutdownBackupDue");
  }

  @Test
  void aHandoverIsGivenUpAfterTenSeconds() {
    serve();
    process.cycle.announceStop();

    process.advance(9_999);
    assertThat(process.takeCalls()).doesNotContain("handedOver");
    process.advance(1);

    assertThat(process.argumentOf("handedOver")).isEqualTo(true);
  }

  @Test
  void aWaitingMemberStartsAfterAWhileAndStopsAtOnce() {
    process.cycle.start();
    process.cycle.waiting(process.run, "for two more");
    assertThat(process.argumentOf("queueCalls")).isEqualTo("for two more");
    process.advance(3_000);
    assertThat(process.takeCalls()).contains("started");

    process.cycle.announceStop();
    process.cycle.beginStop();

    assertThat(process.takeCalls())
        .containsExactly("handedOver", "refuseCalls", "stopProbing", "release");
  }

  @Test
  void aMemberThatHealsAfterItsAnnouncementAnnouncesAgain() {
    serve();
    process.cycle.announceStop();

    fail(Kind.DAMAGE);
    assertThat(process.takeCalls()).containsSubsequence("handedOver", "release", "failOpenCalls");
    assertThat(state()).isEqualTo(State.HEALING);
    heal();

    assertThat(state()).isEqualTo(State.HANDING_OVER);
    assertThat(process.takeCalls()).contains("announceStop").doesNotContain("handedOver");
  }

  @Test
  void aHealingThatFailsBeforeItServesEndsTheMember() {
    serve();
    fail(Kind.DAMAGE);

    fail(Kind.DAMAGE);

    assertThat(process.takeCalls()).endsWith("refuseCalls", "failed", "ended");
  }

  @Test
  void aMemberWithoutPeersCannotHeal() {
    process = new RecordingProcess(true);
    serve();

    fail(Kind.DAMAGE);

    assertThat(state()).isEqualTo(State.ENDED);
  }

  @Test
  void aDiskFailureHealsOnlyIfTheDirectoryIsGone() {
    serve();
    fail(Kind.STORAGE);
    process.complete("findDirectoryGone", Optional.of("deleted"));
    heal();

    fail(Kind.STORAGE);
    process.complete("findDirectoryGone", Optional.empty());

    assertThat(process.takeCalls()).endsWith("failed", "ended");
  }

  @Test
  void errorsRestartWithABackoffThatAStableRunResets() {
    serve();
    for (long millis : new long[] {250, 500, 1_000}) {
      fail(Kind.ERROR);
      process.advance(millis - 1);
      assertThat(state()).isEqualTo(State.IDLE);
      process.advance(1);
      resume();
    }

    process.advance(61_000);
    fail(Kind.ERROR);

    assertThat(process.argumentOf("restartsAfterError")).isEqualTo(250L);
    process.cycle.stop();
    process.advance(250);
    assertThat(state()).isEqualTo(State.ENDED);
  }

  @Test
  void anErrorEndsAMemberWhoseEngineHasNotStopped() {
    serve();
    process.cycle.failed(process.run, new Failure(Kind.ERROR, new OutOfMemoryError()));

    process.complete("release", new Run.Released(false, Optional.empty()));

    assertThat(process.takeCalls()).endsWith("failed", "ended");
  }

  @Test
  void aStopDuringARestartBeginsNoRunAndReportsNoFailure() {
    serve();
    process.cycle.failed(process.run, new Failure(Kind.DAMAGE, new Exception("planted")));
    process.cycle.stop();

    process.complete("release", RELEASED);

    assertThat(process.takeCalls()).endsWith("ended").doesNotContain("open", "failed");
  }

  @Test
  void reportsOfAnEarlierRunChangeNothing() {
    serve();
    Run earlier = process.run;
    process.complete("startProbing", new JoinStep.Forgotten());
    process.complete("release", RELEASED);
    resume();
    process.cycle.announceStop();
    process.takeCalls();

    process.cycle.dismissed(earlier);
    process.cycle.removed(earlier);
    process.cycle.waiting(earlier, "late");

    assertThat(process.cycle.failed(earlier, new Failure(Kind.OTHER, new Exception()))).isFalse();
    assertThat(process.takeCalls()).isEmpty();
  }

  @Test
  void aSecondStartBreaksAnInvariant() {
    serve();

    assertThatThrownBy(process.cycle::start)
        .isInstanceOf(InvariantException.class)
        .hasMessageContaining("from SERVING to WAITING");
  }
}
