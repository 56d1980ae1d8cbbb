package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.Lane;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.machine.Program;
import io.balsa.engine.machine.Task;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.Admission;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.OpResult;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands and timers of one application state machine on the leader, one at a time. For
 * each, it proposes a log entry with the result and the writes, called an outcome. An instance
 * lasts for one term.
 *
 * <p>Each command sees the uncommitted writes of the commands before it, so no command waits for a
 * commit.
 *
 * <p>If a proposal fails, later commands may have read writes that never took effect. Every member
 * detects that when it applies their outcomes, and ignores those outcomes as void. So safety does
 * not depend on this class. The pipeline waits until no outcome is in flight, and then runs the
 * affected commands again in the same order.
 */
final class CommandPipeline {
  private static final Logger LOG = LoggerFactory.getLogger(CommandPipeline.class);
  // How long commands wait if this leader cannot run the machine. Meanwhile a voter that can run it
  // may take over, and then receives the commands.
  private static final long TAKEOVER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
  // How long a timer may wait for the disk or for memory.
  private static final long TIMER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long DISK_FULL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int SMALL_PUTS_BYTES = 4 << 10;

  private final ReplicaState state;
  private final String machine;
  private final Admission admission;
  private final Proposals proposals;
  private final RandomGenerator random;
  private final Lane lane;
  private final MachineUsage machineUsage;
  private final BooleanSupplier mayRun;
  private final CommandQueue queue;
  private final InFlightOutcomes inFlightOutcomes;
  private final MachineTime time;
  // The jobs to run again, keyed by the sequence number of their void outcome.
  private final NavigableMap<Long, CommandQueue.Job> voided = new TreeMap<>();
  private DueTimers timers; // Null until the pipeline is ready to run.
  // The code version whose CodeHistory record is applied or in flight; 0 if there is none.
  private int recordedVersion;
  private long supersededAt; // CodeHistory.supersededAt of the recorded code.
  private boolean isBroken;
  private boolean isPaused; // Delays the retry after a failed proposal until the next tick.
  private boolean isTimersTurn;
  private MachineRun run; // The current run, or null.
  private InFlightOutcomes.Origin origin; // The cause of the current run.
  private long runNanos; // When the current run began.
  private Reply.Refused diskFull; // The last refusal of an outcome due to a full disk, or null.
  private long diskFullNanos;

  /**
   * Creates a pipeline with an empty queue.
   *
   * @param proposals receives the outcomes
   * @param mayRun returns false while this member's state may be wrong, and once the member stops
   */
  CommandPipeline(
      ReplicaState state,
      String machine,
      Admission admission,
      Proposals proposals,
      RandomGenerator random,
      Lane lane,
      MachineUsage machineUsage,
      BooleanSupplier mayRun) {
    this.state = state;
    this.machine = machine;
    this.admission = admission;
    this.proposals = proposals;
    this.random = random;
    this.lane = lane;
    this.machineUsage = machineUsage;
    this.mayRun = mayRun;
    this.queue = new CommandQueue(state, machineUsage);
    this.inFlightOutcomes = new InFlightOutcomes(state, machine, proposals);
    this.time = new MachineTime(state, machine);
  }

  MachineTime time() {
    return time;
  }

  CommandQueue queue() {
    return queue;
  }

  /** Returns the current run, or null. */
  MachineRun run() {
    return run;
  }

  /**
   * Returns whether commands may run. In particular, this leader must have applied every entry of
   * earlier terms, and must know the wall-clock time.
   */
  private boolean isReady() {
    return state.applied().term() == state.view().term()
        && state.cluster().hasOutcomes()
        && !state.cluster().awaitsHistory()
        && state.clockMillis() != 0
        && mayRun.getAsBoolean();
  }

  /** Returns the code to run, or null if this member cannot run the machine. */
  private Program<?, ?> program() {
    Integer version = state.machines().active().get(machine);
    return version == null || lane.isExhausted()
        ? null
        : state.options().machines.runnable(machine, version);
  }

  /** Proposes the outcome of the run that has ended, and begins the next. */
  void step() {
    if (run != null) {
      proceed();
    }
    if (isBroken && inFlightOutcomes.isEmpty() && !isPaused) {
      voided.descendingMap().values().forEach(queue::putBack);
      voided.clear();
      isBroken = false;
      recordedVersion = 0;
      if (timers != null) {
        timers.rewind();
      }
    }
    Program<?, ?> program = run == null && !isBroken && isReady() ? program() : null;
    if (program != null && timers == null) {
      timers = new DueTimers(state, machine, this::proposeOwn, random);
    }
    if (program != null) {
      time.step();
      if (program.version() != recordedVersion) {
        record(program);
      }
    }
    while (program != null && run == null && inFlightOutcomes.hasRoom() && begin(program)) {
      isTimersTurn = !isTimersTurn;
    }
  }

  /**
   * Records the program in the {@link CodeHistory}. This takes a few bytes once, so it skips the
   * quota check, which would also block the commands behind it.
   */
  private void record(Program<?, ?> program) {
    recordedVersion = program.version();
    supersededAt = CodeHistory.supersededAt(program, state.store());
    StagedWrites writes = CodeHistory.record(program, state.store(), inFlightOutcomes.overlay());
    if (writes.keys() > 0) {
      InFlightOutcomes.Origin of = new InFlightOutcomes.Origin(null, null, inFlightOutcomes.last());
      OpResult.Answered done = new OpResult.Answered(null, Bytes.EMPTY);
      inFlightOutcomes.propose(of, done, writes, writes.puts().indexBytes(), false);
    }
  }

  private void proposeOwn(Envelope.Payload payload) {
    proposals.addOwn(Envelope.encode(payload), null);
  }

  // ---- Beginning a run

  /** Begins a command or a timer, alternating between the two. Returns false if neither waits. */
  private boolean begin(Program<?, ?> program) {
    return isTimersTurn
        ? beginTimer(program) || beginJob(program)
        : beginJob(program) || beginTimer(program);
  }

  private boolean beginTimer(Program<?, ?> program) {
    Task task = timers.next(inFlightOutcomes.overlay(), supersededAt);
    if (task != null) {
      Bytes due = task instanceof Task.Park park ? park.due() : ((Task.Timer) task).due();
      begin(program, task, new InFlightOutcomes.Origin(null, due, inFlightOutcomes.last()));
    }
    return task != null;
  }

  private boolean beginJob(Program<?, ?> program) {
    CommandQueue.Job next =
        timers.holdsBackCommands(inFlightOutcomes.overlay()) ? null : queue.poll();
    if (next == null) {
      return false;
    }
    MachineEntry.Submission submitted = next.submission();
    InFlightOutcomes.Origin of = new InFlightOutcomes.Origin(next, null, inFlightOutcomes.last());
    if (inFlightOutcomes.has(submitted.once())
        || state.machines().known(machine, submitted.once(), submitted.by(), state.store())
            != null) {
      // The command must not run. Its reply is determined when this empty outcome is applied.
      inFlightOutcomes.propose(of, null, new StagedWrites(), 0, false);
      return true;
    }
    long millis = state.clockMillis();
    Task task =
        switch (submitted.kind()) {
          case COMMAND -> new Task.Command(submitted.input(), millis, random.nextLong());
          case RETRY_TIMER -> new Task.Unpark(submitted.input(), true, millis);
          case DROP_TIMER -> new Task.Unpark(submitted.input(), false, millis);
        };
    begin(program, task, of);
    return true;
  }

  private void begin(Program<?, ?> program, Task task, InFlightOutcomes.Origin of) {
    run = new MachineRun(program, task, state.store(), inFlightOutcomes.overlay());
    origin = of;
    runNanos = state.nowNanos();
  }

  // ---- Ending a run

  private void proceed() {
    try {
      run.load();
    } catch (CorruptValueException e) {
      giveUp(new Reply.Refused(Refusal.VALUE_CORRUPT, e.getMessage()));
      return;
    }
    MachineRun.Outcome outcome = run.outcome();
    if (outcome == null) {
      if (run.isLoading() && isLate()) {
        giveUp(new Reply.Refused(Refusal.TIMEOUT, "the leader's disk did not respond in time"));
      }
    } else if (origin.job() == null && outcome.answer().refusal() != null) {
      park(outcome.answer().value().asUtf8().orElseThrow());
    } else if (outcome.writes().keys() == 0) {
      end();
      inFlightOutcomes.propose(origin, outcome.answer(), outcome.writes(), 0, false);
    } else {
      admit(outcome);
    }
  }

  private boolean isLate() {
    long now = state.nowNanos();
    return origin.job() == null ? now - runNanos >= TIMER_WAIT_NANOS : origin.job().isLate(now);
  }

  private void park(String reason) {
    MachineRun failed = run;
    if (failed.task() instanceof Task.Park) {
      // Parking itself failed, for example because the heap was full.
      timers.block(origin.due());
      end();
      return;
    }
    if (machineUsage.mayLog()) {
      LOG.warn("{} is parked: {}", failed, reason);
    }
    end();
    begin(failed.program(), new Task.Park(origin.due(), reason), origin);
  }

  /** Proposes the outcome, refuses it, or leaves it to wait for earlier writes or a compaction. */
  private void admit(MachineRun.Outcome outcome) {
    run.close(); // The outcome may wait for a compaction, so the run must not pin old revisions.
    Overlay overlay = inFlightOutcomes.overlay();
    StagedWrites writes = outcome.writes();
    Footprint growth = writes.growth(key -> overlay.valueLength(key, state.store()));
    Footprint puts = writes.puts();
    boolean isGrowing = isGrowing(puts, growth);
    // Parking skips the quota check: it needs little extra space, and the timer must not stay due.
    Reply.Refused refused =
        run.task() instanceof Task.Park ? null : admission.checkRoom(growth, puts.indexBytes());
    if (isGrowing && diskFull != null && state.nowNanos() - diskFullNanos < DISK_FULL_NANOS) {
      // If this outcome were proposed and refused, it would void later outcomes that free space.
      giveUp(diskFull);
    } else if (refused == null) {
      end();
      inFlightOutcomes.propose(origin, outcome.answer(), writes, puts.indexBytes(), isGrowing);
    } else if (refused.refusal() != Refusal.SPACE_EXCEEDED || !inFlightOutcomes.isEmpty()) {
      // Wait until the deadline, because the outcomes in flight may need less space than estimated.
      if (isLate()) {
        giveUp(refused);
      }
    } else if (origin.job() == null) {
      giveUp(refused);
    } else {
      end();
      OpResult.Answered answer = OpResult.Answered.refused(refused.refusal(), refused.detail());
      inFlightOutcomes.propose(origin, answer, new StagedWrites(), 0, false);
    }
  }

  /**
   * Returns whether a full disk must refuse the writes. Puts are accepted only if the store shrinks
   * overall, and they are either small or much smaller than the space that is freed.
   */
  private static boolean isGrowing(Footprint puts, Footprint growth) {
    long freedBytes = puts.bytes() - growth.bytes();
    return puts.bytes() > 0
        && (growth.bytes() >= 0 || puts.bytes() > Math.max(SMALL_PUTS_BYTES, freedBytes / 2));
  }

  /** Aborts the current run if it is unfinished and keeps compacted history in memory. */
  void releaseHistory(Reply.Refused refused) {
    if (run != null && run.keepsCompactedHistory()) {
      giveUp(refused);
    }
  }

  /** Ends the run without an outcome. */
  private void giveUp(Reply.Refused refused) {
    end();
    if (origin.job() == null) {
      timers.block(origin.due());
    } else {
      queue.refuse(List.of(origin.job()), refused);
    }
  }

  private void end() {
    if (run.isTaken()) {
      inFlightOutcomes.detachOverlay();
    }
    machineUsage.ran(run);
    queue.ran(run, state.nowNanos() - runNanos);
    run.close();
    run = null;
  }

  // ---- Applied and failed outcomes

  /** Handles an outcome of this term that has taken effect or turned out to be void. */
  void applied(long sequence, boolean isVoid) {
    InFlightOutcomes.Proposed proposed = inFlightOutcomes.remove(sequence);
    if (proposed != null && !isVoid) {
      time.applied(proposed.outcome());
    } else if (proposed != null) {
      breakChain();
      if (proposed.job() != null) {
        voided.put(sequence, proposed.job());
      }
    }
  }

  /** Handles the failed proposal of an outcome. */
  void failed(long sequence, Reply.Refused refused) {
    isPaused = true;
    if (refused.refusal() == Refusal.DISK_FULL) {
      diskFull = refused;
      diskFullNanos = state.nowNanos();
    }
    if (refused.unknown()) { // The outcome may still be applied, so its command must not run again.
      inFlightOutcomes.remove(sequence);
      breakChain();
    } else {
      applied(sequence, true);
    }
  }

  /** Ends the current run, whose outcome would be void, and puts its job back in the queue. */
  void breakChain() {
    isBroken = true;
    if (run != null) {
      end();
      if (origin.job() != null) {
        queue.putBack(origin.job());
      }
    }
  }

  // ---- Time

  void tick() {
    isPaused = false;
    if (timers != null) {
      timers.tick();
    }
    if (isReady() && program() == null) {
      queue.refuseBefore(
          state.nowNanos() - TAKEOVER_WAIT_NANOS,
          new Reply.Refused(Refusal.MACHINE_INACTIVE, inactiveReason()));
    } else if (isReady()) {
      queue.shed();
    }
  }

  private String inactiveReason() {
    String leader = state.options().self.name();
    if (lane.isExhausted()) {
      return Text.format(
          "%d commands of machine %s have never returned on the leader, %s: restart that member",
          lane.abandoned(), machine, leader);
    }
    Integer version = state.machines().active().get(machine);
    return version == null
        ? Text.format("machine %s is not active on the leader, %s", machine, leader)
        : state.options().machines.whyNotRunnable(machine, version, "the leader, " + leader);
  }

  /**
   * Closes the pipeline when this member loses leadership. The members resend their commands to the
   * next leader.
   */
  void close() {
    breakChain();
    inFlightOutcomes.withdraw();
  }
}
