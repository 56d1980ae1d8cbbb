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
 * All that a member does for one machine: its clients' requests and, as the leader, its commands.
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
  private CommandPipeline commandPipeline; // Null unless this member leads.

  /**
   * Begins without requests.
   *
   * @param submissions sends the commands of this member's clients to the leader
   * @param pipelines creates one for each term in which this member leads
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

  /** Null unless this member leads. */
  CommandPipeline commandPipeline() {
    return commandPipeline;
  }

  MachineUsage machineUsage() {
    return machineUsage;
  }

  /** Whether this member could run its commands. The machine must be active. */
  boolean canLead() {
    return program() != null && !commandLane.isExhausted();
  }

  private int activeVersion() {
    return state.machines().active().get(name);
  }

  private Program<?, ?> program() {
    return state.options().machines.runnable(name, activeVersion());
  }

  /** For a warning, if this member has no code that may run. The machine must be active. */
  Optional<String> missingCode() {
    return program() == null
        ? Optional.of(state.options().machines.whyNotRunnable(name, activeVersion(), "this member"))
        : Optional.empty();
  }

  /** The same if its code is above the active version. */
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

  /** The same if this member leads, and the machine's time is far ahead of its clock. */
  Optional<String> timeAhead() {
    return commandPipeline == null ? Optional.empty() : commandPipeline.time().aheadWarning();
  }

  /** Of the requests of this member's clients, and of those in the leader's queue. */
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

  /** A run for a thread; null for none. */
  MachineRun takeRun() {
    MachineRun command = takeCommand();
    return command != null ? command : queryLane.take(queries.run(), state.nowNanos());
  }

  /** The next run for the thread that has executed this one; null for none. */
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

  /** The index is full, and slow code must not keep it from shrinking while others write. */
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
