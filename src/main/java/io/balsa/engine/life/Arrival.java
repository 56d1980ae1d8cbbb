package io.balsa.engine.life;

import io.balsa.data.InvariantException;
import io.balsa.engine.membership.JoinStep;
import io.balsa.engine.membership.Newcomer;
import java.util.Optional;
import java.util.function.Consumer;

/** The steps of one run from its data directory to a place in a cluster. */
record Arrival(LifeCycle life, Run run) {
  /** As the member that the directory has, or else as a new one. */
  void take() {
    run.open(() -> run.inspect(this::take));
  }

  private void take(Run.Contents found) {
    if (found.member().isPresent()) {
      run.resume(found.member().get(), step -> follow(step, life::placed));
    } else if (found.hasFormerData()) { // A crash has interrupted its rejoining.
      enroll(new Newcomer.Damaged(Optional.empty(), false), Runnable::run);
    } else {
      enroll(new Newcomer.Empty(found.candidate()), Runnable::run);
    }
  }

  /** As a new member, in place of one whose data must not be used. */
  void heal(RestartCause.Damage damage) {
    run.open(
        () ->
            run.permitHealing(
                damage.reason(),
                stored ->
                    enroll(
                        new Newcomer.Damaged(damage.former().or(stored::former), stored.hasVoted()),
                        run::setAsideDamaged)));
  }

  /** As a new member of the cluster that has taken over from this one's. */
  void join(long successor) {
    run.open(() -> enroll(new Newcomer.Replaced(successor), run::setAsideReplaced));
  }

  /**
   * @param clear empties the directory. It follows the admission, for the data may be the last copy
   */
  private void enroll(Newcomer newcomer, Consumer<Runnable> clear) {
    run.enroll(
        newcomer,
        step ->
            follow(
                step,
                admitted -> clear.accept(() -> run.create(admitted, () -> life.placed(admitted)))));
  }

  private void follow(JoinStep step, Consumer<JoinStep.Admitted> ifAdmitted) {
    if (step instanceof JoinStep.Admitted admitted) {
      ifAdmitted.accept(admitted);
    } else if (step instanceof JoinStep.Restore restore) {
      life.waiting(run, "the member is restoring the backup " + restore.backup().detail());
      run.restore(
          restore, () -> life.placed(new JoinStep.Admitted(restore.identity(), Optional.empty())));
    } else if (step instanceof JoinStep.Replaced replaced) {
      life.replaced(replaced.successor());
    } else if (step instanceof JoinStep.Outdated outdated) {
      run.disqualify(outdated);
    } else if (step instanceof JoinStep.Refused refused) {
      run.refuse(refused);
    } else {
      throw new InvariantException("life cycle: unexpected step before admission: " + step);
    }
  }
}
