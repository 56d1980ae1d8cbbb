package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.machine.MachineType;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.OpResult;
import java.util.concurrent.TimeUnit;

/**
 * One command, timer or query on its way through the application's code.
 *
 * <p>The caller holds the replica's lock for all methods but {@link #execute}. It has a {@link
 * Lane} take the run, and a thread execute it. While the run {@link #isLoading}, it calls {@link
 * #load} in each turn. In the end it closes the run, with or without an {@link #outcome}.
 */
public final class MachineRun {
  private static final int SHOWN_BYTES_MAX = 200;

  /**
   * What the code has done.
   *
   * @param writes none if it is refused
   * @param thrown by the code, or null
   * @param bug the stack trace of an exception that does not look deliberate, or null
   */
  public record Outcome(
      OpResult.Answered answer, StagedWrites writes, Throwable thrown, String bug) {
    public static Outcome refused(Refusal refusal, String reason) {
      return new Outcome(
          OpResult.Answered.refused(refusal, reason), new StagedWrites(), null, null);
    }
  }

  private final Program<?, ?> program;
  private final Task task;
  private final Overlay overlay;
  private final PinnedReader reader;
  private boolean isTaken;
  private boolean isLoading;
  private boolean isOverdue;
  private Outcome outcome;
  private long nanos;
  private volatile boolean isOver; // The code can change nothing any more.
  private volatile Thread thread; // Of the last attempt.

  /** Reads the store as it is now, beneath the overlay. */
  public MachineRun(Program<?, ?> program, Task task, Store store, Overlay overlay) {
    this.program = program;
    this.task = task;
    this.overlay = overlay;
    this.reader = new PinnedReader(store);
  }

  public Program<?, ?> program() {
    return program;
  }

  public Task task() {
    return task;
  }

  boolean isReady() {
    return !isTaken && !isLoading && !isOver;
  }

  void take() {
    isTaken = true;
  }

  /** Whether a thread has it, and has not returned. Also true if it was closed meanwhile. */
  public boolean isTaken() {
    return isTaken;
  }

  /** Whether it has an outcome, or is closed. */
  public boolean isOver() {
    return isOver;
  }

  /** Whether it waits for values from the disk. */
  public boolean isLoading() {
    return isLoading && !isOver;
  }

  void beginLoading() {
    isLoading = true;
  }

  /** As {@link PinnedReader#load}. */
  public void load() {
    if (isLoading() && reader.load()) {
      isLoading = false;
    }
  }

  /** Whether it was given up for its time. Its thread should be interrupted. */
  public boolean isOverdue() {
    return isOverdue;
  }

  /** Refuses it, because it has run for so long. */
  void giveUp(long ranNanos) {
    isOverdue = true;
    long millis = TimeUnit.NANOSECONDS.toMillis(ranNanos);
    finish(exceeded(Text.format("not returned within %d ms", millis)), ranNanos);
  }

  /** Null until there is one. */
  public Outcome outcome() {
    return outcome;
  }

  /** How long the code took for its outcome. */
  public long nanos() {
    return nanos;
  }

  /** The revision that it reads. */
  public long revision() {
    return reader.revision();
  }

  /** Whether it has no outcome yet, and reads history that only it keeps from being freed. */
  public boolean keepsCompactedHistory() {
    return reader.isCompacted() && !isOver;
  }

  /** Releases the store. Code that is still running ends at its next use of the state. */
  public void close() {
    isOver = true;
    reader.close();
  }

  /**
   * Runs the code. The run must be taken, and the caller must not hold the lock.
   *
   * @throws RuntimeException only what the store has thrown: this member must stop
   */
  public void execute(Host host) {
    thread = Thread.currentThread();
    long startNanos = host.nanos();
    Attempt attempt = new Attempt(this, reader, overlay, host);
    Outcome found;
    try {
      found = new Outcome(perform(attempt), attempt.writes(), null, null);
    } catch (Throwable e) { // Kotlin and sneaky code throw checked exceptions too.
      found = ExceptionOutcomes.outcome(e, attempt);
    }
    attempt.end();
    long ranNanos = host.nanos() - startNanos;
    synchronized (host.lock()) {
      if (attempt.failure() != null) {
        throw attempt.failure();
      }
      isTaken = false;
      if (!attempt.needsValues()) {
        finish(attempt.excess() == null ? found : exceeded(attempt.excess()), ranNanos);
      }
    }
    Thread.interrupted(); // Neither the code nor its deadline may leave this to the next run.
  }

  private void finish(Outcome found, long ranNanos) {
    if (!isOver) {
      isOver = true;
      outcome = found;
      nanos = ranNanos;
    }
  }

  private Outcome exceeded(String limit) {
    String what = task instanceof Task.Query ? "query" : "command";
    return Outcome.refused(
        Refusal.COMMAND_LIMIT, Text.format("machine %s: the %s has %s", name(), what, limit));
  }

  private OpResult.Answered perform(Attempt attempt) {
    attempt.checkOpen();
    return switch (task) {
      case Task.Query query -> answer(query(program, query, attempt), attempt);
      case Task.Command command -> answer(command(program, command, attempt), attempt);
      case Task.Timer timer -> {
        TimerAhead ahead = TimerAhead.read(timer.due(), program.keys(), attempt);
        if (ahead != null
            && ahead.isPremature(program.keys().millisOf(timer.due()), timer.millis())) {
          ahead.postpone(timer.due(), program.keys(), attempt);
          yield TimerParking.DONE;
        }
        yield answer(fire(program, timer, attempt, ahead), attempt);
      }
      case Task.Park park -> TimerParking.park(park, program.keys(), attempt);
      case Task.Unpark unpark -> TimerParking.unpark(unpark, program.keys(), attempt);
    };
  }

  private OpResult.Answered answer(Object result, Attempt attempt) {
    Bytes encoded;
    try {
      encoded = Bytes.copyOf(program.type().codec().encode(result));
    } catch (RuntimeException e) {
      throw attempt.codecFailed("the result cannot be encoded", e);
    }
    attempt.within(encoded.length(), MachineLimits.RESULT_BYTES, "bytes in its result");
    return new OpResult.Answered(null, encoded);
  }

  private <C, R> R query(Program<C, R> of, Task.Query query, Attempt attempt) {
    return of.code().query(decode(of.type(), query.input()), new MachineView(of, attempt));
  }

  private <C, R> R command(Program<C, R> of, Task.Command command, Attempt attempt) {
    MachineState state = new MachineState(of, attempt, command.millis(), command.seed());
    return apply(of, decode(of.type(), command.input()), state);
  }

  private <C, R> R fire(Program<C, R> of, Task.Timer timer, Attempt attempt, TimerAhead ahead) {
    Bytes name = of.keys().timerOf(timer.due());
    Bytes stored = attempt.get(timer.due());
    attempt.delete(timer.due());
    attempt.delete(of.keys().timer(name));
    C command;
    try {
      command =
          timer.isOfNewerCode()
              ? decode(of.type(), stored)
              : present(of.type().codec().decode(stored.toArray(), of.type().commands()));
    } catch (RuntimeException e) {
      throw attempt.codecFailed("the timer's command cannot be decoded", e);
    }
    return apply(of, command, new MachineState(of, attempt, timer, ahead));
  }

  private static <C, R> R apply(Program<C, R> of, C command, MachineState state) {
    R result = of.code().apply(command, state);
    state.finish();
    return result;
  }

  private <C> C decode(MachineType<C, ?> type, Bytes input) {
    return present(type.codec().decodeCommand(input.toArray(), type.commands()));
  }

  private <C> C present(C command) {
    if (command == null) {
      throw new IllegalArgumentException(
          "found null, expected a " + program.type().commands().getSimpleName());
    }
    return command;
  }

  private String name() {
    return program.type().name();
  }

  /** For the log: an exception whose stack trace shows where the code is now. */
  public Throwable whereabouts() {
    Throwable where = new Throwable(this + " is here");
    where.setStackTrace(thread == null ? new StackTraceElement[0] : thread.getStackTrace());
    return where;
  }

  /** For the log; not every user may read its input. */
  @Override
  public String toString() {
    return switch (task) {
      case Task.Query query ->
          Text.format("query of machine %s (%s)", name(), shown(query.input()));
      case Task.Command command ->
          Text.format("command of machine %s (%s)", name(), shown(command.input()));
      case Task.Timer timer -> describeTimer(program.keys().timerOf(timer.due()));
      case Task.Park park -> describeTimer(program.keys().timerOf(park.due()));
      case Task.Unpark unpark -> describeTimer(unpark.timer());
    };
  }

  private String describeTimer(Bytes timer) {
    return Text.format("timer %s of machine %s", shown(timer), name());
  }

  private static String shown(Bytes bytes) {
    int length = Math.min(bytes.length(), SHOWN_BYTES_MAX);
    return MachineView.string(bytes.slice(0, length))
            .replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ")
        + (length < bytes.length() ? "..." : "");
  }
}
