package io.balsa.engine.life;

import io.balsa.engine.membership.join.JoinReason;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.Identity;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Performs the disk, network and engine operations for one start of a member, from opening the data
 * directory to releasing it. With automatic membership ({@code membership=managed}), a member may
 * start several times within one process.
 *
 * <p>Each operation is an asynchronous step, and the {@link LifeCycle} decides which step comes
 * next. A step that succeeds calls its callback in a later task. A step that fails calls {@link
 * LifeCycle#failed} instead. Once {@link #release} is called, unfinished steps report nothing.
 */
public interface Run {
  /**
   * Describes the contents of a data directory.
   *
   * @param hasFormerData whether the directory has no member, but has a former member's files that
   *     were set aside
   * @param candidate the candidate that an earlier start stored, if the directory has no member
   */
  record Contents(
      Optional<Identity> member, boolean hasFormerData, Optional<Candidate> candidate) {}

  /**
   * Describes the outcome of a release.
   *
   * @param isComplete false if parts of the engine may still be running
   * @param failure present if the release itself has failed
   */
  record Released(boolean isComplete, Optional<Failure> failure) {}

  // ---- The directory

  /**
   * Turns the closed directory into a new cluster. If that fails, the directory stays unchanged.
   */
  void recover(JoinStep.Recover step, Runnable then);

  void open(Runnable then);

  void inspect(Consumer<Contents> then);

  /**
   * Checks that the member may rejoin after damage, and reads what the directory records about it.
   * Fails if the member last rejoined too recently.
   */
  void permitHealing(String damage, Consumer<JoinReason.Damaged> then);

  /** Sets corrupt or copied data aside. */
  void setAsideDamaged(Runnable then);

  /** Sets the data aside, because the cluster was recovered or restored without this member. */
  void setAsideReplaced(Runnable then);

  /** Fills the empty directory from a backup, and reads it. */
  void restore(JoinStep.Restore step, Runnable then);

  /** Initializes the empty directory for a new member. */
  void create(JoinStep.Admitted step, Runnable then);

  /** Marks the data as a copy, and fails with {@link Failure.Kind#DAMAGE}. */
  void disqualify(JoinStep.Outdated step);

  /** Stores the ID that the refusal has declined, if any, and then fails. */
  void refuse(JoinStep.Refused step);

  // ---- Probing peers. These steps report LifeCycle.waiting.

  /** Reads the stored member, and checks with its peers whether it may start again. */
  void resume(Identity member, Consumer<JoinStep> then);

  /** Joins or bootstraps a cluster as a new member. */
  void enroll(JoinReason joinReason, Consumer<JoinStep> then);

  /** Probes peers while the member runs. Calls back only if the member must restart. */
  void startProbing(Consumer<JoinStep> then);

  /** Cancels all probing. The cancelled steps neither call back nor fail. */
  void stopProbing();

  // ---- The engine. It reports LifeCycle.dismissed, removed and failed.

  /**
   * Starts the engine on the data.
   *
   * @param cluster present if the log does not list the members yet
   */
  void startEngine(Optional<ClusterDescription> cluster, Runnable then);

  /** Requests that the other members take over. */
  void announceStop();

  /** Gives up leadership when it can; calls are still served. */
  void beginStop();

  /** Determines whether the member has a backup directory and is one of the last voters to stop. */
  void findShutdownBackupDue(Consumer<Boolean> then);

  /** Hands leadership over, and then neither votes nor stores entries. The state stays readable. */
  void leaveConsensus(Runnable then);

  /**
   * Backs up the member's own state. Calls back within a bounded time, even if the backup fails.
   */
  void takeShutdownBackup(Runnable then);

  /** Refuses the calls under way, which would otherwise wait until they time out. */
  void refuseCalls();

  /**
   * Waits for the current step, stops the engine, and releases the directory.
   *
   * @param hasFailed whether the run has failed, in which case the release has a time limit
   */
  void release(boolean hasFailed, Consumer<Released> then);

  /**
   * Checks, after the release, whether the engine's directory is gone. The callback gets an
   * explanation, or empty if the directory still exists.
   */
  void findDirectoryGone(Consumer<Optional<String>> then);
}
