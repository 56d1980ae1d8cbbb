package io.balsa.engine.replica.machine;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.RaftView;
import io.balsa.engine.machine.Lane;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Program;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.request.Reply;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * Groups the components with which a member serves one application state machine. Every member runs
 * its own clients' queries, and forwards their commands to the leader. The leader also has a {@link
 * CommandPipeline}, which runs the commands and timers.
 */
final class ServedMachine implements ReplicaPart {
  private final ReplicaState state;
  private final String name;
  private final Submissions submissions;
  private final MachineUsage machineUsage;
  private final Lane commandLane;
  private final Lane queryLane;
  private final MachineQueries queries;
  private final BiFunction<Lane, MachineUsage, CommandPipeline> pipelines;
  private CommandPipeline commandPipeline; // Null unless this member is the leader.

  /**
   * Creates the components for one machine.
   *
   * @param submissions sends the commands of this member's clients to the leader
   * @param pipelines creates a pipeline for each term in which this member is the leader
   */
  ServedMachine(
      ReplicaState state,
      String name,
      AnswerBatches answers,
      Submissions submissions,
      BiFunction<Lane, MachineUsage, CommandPipeline> pipelines) {
    this.state = state;
    this.name = name;
    this.submissions = submissions;
    long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(state.options().machineTimeoutMillis);
    this.machineUsage = new MachineUsage(state, name);
    this.commandLane = new Lane(timeoutNanos);
    this.queryLane = new Lane(timeoutNanos);
    this.queries = new MachineQueries(state, answers, queryLane, machineUsage);
    this.pipelines = pipelines;
    this.commandPipeline = newPipeline();
  }

  private CommandPipeline newPipeline() {
    return state.view().isLeader() ? pipelines.apply(commandLane, machineUsage) : null;
  }

  Submissions submissions() {
    return submissions;
  }

  MachineQueries queries() {
    return queries;
  }

  /** Returns the pipeline, or null unless this member is the leader. */
  CommandPipeline commandPipeline() {
    return commandPipeline;
  }

  MachineUsage machineUsage() {
    return machineUsage;
  }

  /** Returns whether this member could run the machine's commands. The machine must be active. */
  boolean canLead() {
    return program() != null && !commandLane.isExhausted();
  }

  private int activeVersion() {
    return state.machines().active().get(name);
  }

  private Program<?, ?> program() {
    return state.options().machines.runnable(name, activeVersion());
  }

  /**
   * Returns the text of a warning if this member has no runnable version of the machine. The
   * machine must be active.
   */
  Optional<String> missingCode() {
    return program() == null
        ? Optional.of(state.options().machines.whyNotRunnable(name, activeVersion(), "this member"))
        : Optional.empty();
  }

  /**
   * Returns the text of a warning if this member runs a newer version than the active version. The
   * machine must be active.
   */
  Optional<String> newerCode() {
    return Optional.ofNullable(program())
        .filter(program -> program.version() > activeVersion())
        .map(
            program ->
                Text.format(
                    "machine %s is active in version %d, but this member lacks that version"
                        + " and runs version %d",
                    name, activeVersion(), program.version()));
  }

  /**
   * Returns the text of a warning if this member is the leader and the machine's time is far ahead
   * of its clock.
   */
  Optional<String> timeAhead() {
    return commandPipeline == null ? Optional.empty() : commandPipeline.time().aheadWarning();
  }

  /**
   * Returns the memory of this member's pending commands and, on the leader, of its command queue.
   */
  long pendingBytes() {
    return submissions.bytes() + (commandPipeline == null ? 0 : commandPipeline.queue().bytes());
  }

  int stuckThreads() {
    return commandLane.abandoned() + queryLane.abandoned();
  }

  // ---- Runs

  void step() {
    queries.step();
    if (commandPipeline != null) {
      commandPipeline.step();
    }
  }

  /** Returns a run that a thread should execute, or null. */
  MachineRun takeRun() {
    MachineRun command = takeCommand();
    return command != null ? command : queryLane.take(queries.run(), state.nowNanos());
  }

  /** Returns the next run for the thread that has just executed {@code done}, or null. */
  MachineRun nextRun(MachineRun done) {
    step();
    if (commandLane.has(done)) {
      return takeCommand();
    }
    return queryLane.has(done) ? queryLane.take(queries.run(), state.nowNanos()) : null;
  }

  private MachineRun takeCommand() {
    return commandLane.take(command(), state.nowNanos());
  }

  private MachineRun command() {
    return commandPipeline == null ? null : commandPipeline.run();
  }

  /**
   * Aborts runs that still read compacted history. It is called when the key index is full, because
   * slow application code must not keep the index from shrinking while other clients write.
   */
  void releaseHistory() {
    Reply.Refused refused =
        new Reply.Refused(
            Refusal.TOO_MANY_REQUESTS,
            "the index is nearly full, and machine "
                + name
                + " was still reading compacted history");
    queries.releaseHistory(refused);
    if (commandPipeline != null) {
      commandPipeline.releaseHistory(refused);
    }
  }

  // ---- Life cycle

  @Override
  public void tick() {
    long now = state.nowNanos();
    commandLane.tick(now);
    queryLane.tick(now);
    submissions.tick();
    queries.shed();
    queries.refuseIf(
        query -> query.isLate(now),
        new Reply.Refused(Refusal.TIMEOUT, "the machine did not answer the query in time"));
    if (commandPipeline != null) {
      commandPipeline.tick();
    }
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    return hasValues && (isLoading(command()) || isLoading(queries.run()));
  }

  private static boolean isLoading(MachineRun run) {
    return run != null && run.isLoading();
  }

  @Override
  public long oldestRevision() {
    return Math.min(revision(command()), revision(queries.run()));
  }

  static long revision(MachineRun run) {
    return run == null ? Long.MAX_VALUE : run.revision();
  }

  @Override
  public void viewChanged(RaftView older) {
    submissions.viewChanged(older);
    RaftView newer = state.view();
    if (newer.term() != older.term() || newer.isLeader() != older.isLeader()) {
      if (commandPipeline != null) {
        commandPipeline.close();
      }
      commandPipeline = newPipeline();
    }
  }

  @Override
  public void storeReplaced(Replacement why) {
    queries.restart();
    submissions.storeReplaced(why);
  }

  @Override
  public void endAll(Reply.Refused refused) {
    submissions.endAll(refused);
    queries.refuseIf(any -> true, refused);
    if (commandPipeline != null) {
      commandPipeline.breakChain();
    }
  }
}
