package io.balsa.engine.life;

import io.balsa.engine.membership.join.JoinReason;
import io.balsa.engine.membership.probe.Candidate;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinStep;
import io.balsa.storage.Identity;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One use of the data directory, from taking it until it is given back.
 *
 * <p>A step calls its continuation in a later turn, or reports {@link LifeCycle#failed}. Once
 * {@link #release} is called, the steps before it do neither.
 */
public interface Run {
  /**
   * What a data directory has.
   *
   * @param hasFormerData whether it has no member, but the files of one that were set aside
   * @param candidate kept by an earlier start, if it has no member
   */
  record Contents(
      Optional<Identity> member, boolean hasFormerData, Optional<Candidate> candidate) {}

  /**
   * How a release has ended.
   *
   * @param isComplete false if parts of the engine may still run
   * @param failure of the release itself
   */
  record Released(boolean isComplete, Optional<Failure> failure) {}

  // ---- The directory

  /** Turns the closed directory into a cluster of its own, or leaves it as it is if that fails. */
  void recover(JoinStep.Recover step, Runnable then);

  void open(Runnable then);

  void inspect(Consumer<Contents> then);

  /** Fails if it has healed too recently. Gives what the directory says of its member. */
  void permitHealing(String damage, Consumer<JoinReason.Damaged> then);

  /** Sets corrupt or copied data aside. */
  void setAsideDamaged(Runnable then);

  /** Sets the data of a cluster aside that was recovered or restored without this member. */
  void setAsideReplaced(Runnable then);

  /** Fills the empty directory from a backup, and reads it. */
  void restore(JoinStep.Restore step, Runnable then);

  /** Makes the empty directory that of a new member. */
  void create(JoinStep.Admitted step, Runnable then);

  /** Marks the data as a copy, and fails with {@link Failure.Kind#DAMAGE}. */
  void disqualify(JoinStep.Outdated step);

  /** Stores what the refusal has found, and fails. */
  void refuse(JoinStep.Refused step);

  // ---- Questions to peers. They report LifeCycle.waiting.

  /** Reads the directory's member, and asks whether it may return. */
  void resume(Identity member, Consumer<JoinStep> then);

  /** Asks for a place as a new member. */
  void enroll(JoinReason joinReason, Consumer<JoinStep> then);

  /** Keeps a running member in touch with its cluster. Goes on only if it must restart. */
  void startProbing(Consumer<JoinStep> then);

  /** Ends all questions, which then neither go on nor fail. */
  void stopProbing();

  // ---- The engine. It reports LifeCycle.dismissed, removed and failed.

  /**
   * Starts the engine on the data.
   *
   * @param cluster present if the log does not list the members yet
   */
  void startEngine(Optional<ClusterDescription> cluster, Runnable then);

  /** Asks the other members to take over. */
  void announceStop();

  /** Gives up leadership when it can; calls are still served. */
  void beginStop();

  /** Says whether the member has a backup directory, and is one of the last voters to stop. */
  void findLastBackupDue(Consumer<Boolean> then);

  /** Hands leadership over, and then neither votes nor stores entries. The state stays readable. */
  void leaveConsensus(Runnable then);

  /** Backs up the member's own state. Goes on within a bounded time, also if that fails. */
  void takeLastBackup(Runnable then);

  /** Refuses the calls under way, which would otherwise wait until they time out. */
  void refuseCalls();

  /**
   * Waits for the step under way, stops the engine, and gives the directory back.
   *
   * @param hasFailed if so, the release has a time limit
   */
  void release(boolean hasFailed, Consumer<Released> then);

  /** After the release: says why the directory of its engine is gone; empty if it is there. */
  void findDirectoryGone(Consumer<Optional<String>> then);
}
