package io.balsa.engine.life;

import io.balsa.data.InvariantException;
import io.balsa.engine.membership.join.JoinReason;
import io.balsa.engine.membership.probe.JoinStep;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Takes a member from opening its data directory to being admitted to a cluster, when membership is
 * automatic ({@code membership=managed}).
 *
 * <p>The member either resumes under its stored identity or joins as a new member. A {@link Run}
 * performs each disk and network operation. This class calls those operations in the right order,
 * and reports the result to the member's {@link LifeCycle}.
 */
record StartupSequence(LifeCycle lifeCycle, Run run) {
  /**
   * Resumes as the member stored in the directory, or enrolls as a new member if none is stored.
   */
  void resumeOrEnroll() {
    run.open(() -> run.inspect(this::resumeOrEnroll));
  }

  private void resumeOrEnroll(Run.Contents found) {
    if (found.member().isPresent()) {
      run.resume(found.member().get(), step -> execute(step, lifeCycle::admitted));
    } else if (found.hasFormerData()) { // A crash interrupted an earlier attempt to rejoin.
      enroll(new JoinReason.Damaged(Optional.empty(), false), Runnable::run);
    } else {
      enroll(new JoinReason.Empty(found.candidate()), Runnable::run);
    }
  }

  /** Enrolls as a new member, because the stored member's data must not be used. */
  void rejoinAfterDamage(RestartCause.Damage damage) {
    run.open(
        () ->
            run.permitHealing(
                damage.reason(),
                stored ->
                    enroll(
                        new JoinReason.Damaged(
                            damage.former().or(stored::former), stored.hasVoted()),
                        run::setAsideDamaged)));
  }

  /** Enrolls as a new member of the cluster that has replaced the stored member's cluster. */
  void joinSuccessor(JoinStep.Replaced step) {
    run.open(
        () -> enroll(new JoinReason.Replaced(step.successor(), step.url()), run::setAsideReplaced));
  }

  /**
   * Enrolls as a new member, and creates its files once it is admitted.
   *
   * @param clear empties the directory. It runs only after the admission, because the old data may
   *     be the last copy
   */
  private void enroll(JoinReason joinReason, Consumer<Runnable> clear) {
    run.enroll(
        joinReason,
        step ->
            execute(
                step,
                admitted ->
                    clear.accept(() -> run.create(admitted, () -> lifeCycle.admitted(admitted)))));
  }

  private void execute(JoinStep step, Consumer<JoinStep.Admitted> ifAdmitted) {
    switch (step) {
      case JoinStep.Admitted admitted -> ifAdmitted.accept(admitted);
      case JoinStep.Restore restore -> {
        lifeCycle.waiting(run, "the member is restoring the backup " + restore.backup().detail());
        run.restore(
            restore,
            () -> lifeCycle.admitted(new JoinStep.Admitted(restore.identity(), Optional.empty())));
      }
      case JoinStep.Replaced replaced -> lifeCycle.replaced(replaced);
      case JoinStep.Outdated outdated -> run.disqualify(outdated);
      case JoinStep.Refused refused -> run.refuse(refused);
      case JoinStep.ProbeRound _, JoinStep.Forgotten _, JoinStep.Recover _ ->
          throw new InvariantException("life cycle: unexpected step before admission: " + step);
    }
  }
}
