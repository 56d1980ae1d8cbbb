package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.data.InvariantException;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.OpResult;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * One command, timer or query on its way through the application's code. It takes several attempts
 * if values are only on disk.
 *
 * <p>The caller holds the replica's lock for all methods but {@link #execute}. It {@linkplain #take
 * takes} a run that {@link #isReady} and has it executed. Afterwards the run {@link #isDone}, or it
 * {@link #isLoading}: then {@link #load} makes it ready again once the values are fetched.
 */
public final class MachineRun {
  private static final int REASON_CHARS_MAX = 1_000;
  private static final int SHOWN_BYTES_MAX = 200;

  private enum Phase {
    READY,
    RUNNING,
    LOADING,
    DONE
  }

  /**
   * What the code has done.
   *
   * @param writes of a refused command, only the deletion of its timer
   * @param thrown by the code, or null
   */
  public record Outcome(OpResult.Answered answer, StagedWrites writes, Throwable thrown) {}

  private final Machine<?, ?> machine;
  private final String name;
  private final MachineKeys keys;
  private final MachineEntry.Work work; // Null for a query.
  private final Bytes input; // Null for a timer, whose command is in the store.
  private final PinnedReader reader;
  private Phase phase = Phase.READY;
  private boolean isClosed;
  private Outcome outcome;
  private volatile Thread thread; // Of the last attempt.

  private MachineRun(
      Machine<?, ?> machine, String name, MachineEntry.Work work, Bytes input, Store store) {
    this.machine = machine;
    this.name = name;
    this.keys = new MachineKeys(name);
    this.work = work;
    this.input = input;
    this.reader = new PinnedReader(store);
  }

  /** For an entry. No other entry may be applied until the run is done or closed. */
  public static MachineRun of(Machine<?, ?> machine, MachineEntry.Work work, Store store) {
    Bytes input = work instanceof MachineEntry.Call call ? call.command() : null;
    return new MachineRun(machine, work.machine(), work, input, store);
  }

  /** For a query of the store as it is now. */
  public static MachineRun ofQuery(Machine<?, ?> machine, String name, Bytes query, Store store) {
    return new MachineRun(machine, name, null, query, store);
  }

  /** The outcome of an entry that is refused. A timer has fired all the same. */
  public static Outcome refusal(MachineEntry.Work work, Refusal refusal, String reason) {
    return new Outcome(OpResult.Answered.refused(refusal, reason), firstWrites(work), null);
  }

  private static StagedWrites firstWrites(MachineEntry.Work work) {
    StagedWrites writes = new StagedWrites();
    if (work instanceof MachineEntry.Timer timer) {
      MachineKeys keys = new MachineKeys(timer.machine());
      writes.delete(timer.due());
      writes.delete(keys.timer(keys.timerOf(timer.due())));
    }
    return writes;
  }

  public boolean isReady() {
    return phase == Phase.READY && !isClosed;
  }

  /** Whether it was taken and has not returned. Also true if it was closed meanwhile. */
  public boolean isRunning() {
    return phase == Phase.RUNNING;
  }

  public boolean isLoading() {
    return phase == Phase.LOADING;
  }

  public boolean isDone() {
    return phase == Phase.DONE;
  }

  public boolean isClosed() {
    return isClosed;
  }

  public void take() {
    Checks.invariant(isReady(), "machine: the run is not ready");
    phase = Phase.RUNNING;
  }

  /** As {@link PinnedReader#load}. */
  public void load() {
    if (isLoading() && reader.load()) {
      phase = Phase.READY;
    }
  }

  /** Null until it is done. */
  public Outcome outcome() {
    return outcome;
  }

  /** The revision that it reads. */
  public long revision() {
    return reader.revision();
  }

  /** Releases the store. Code that is still running is abandoned at its next read. */
  public void close() {
    isClosed = true;
    reader.close();
  }

  /**
   * Makes one attempt. The caller has taken the run, and must not hold the lock.
   *
   * @param lock guards the store
   * @throws InvariantException if this member cannot run the command, and must stop
   */
  public void execute(Object lock) {
    thread = Thread.currentThread();
    Attempt attempt = new Attempt(reader, lock, () -> isClosed, new StagedWrites());
    Bytes result = null;
    Throwable thrown = null;
    try {
      result = call(machine, attempt);
    } catch (Throwable e) { // Kotlin and sneaky code throw checked exceptions too.
      thrown = e;
    }
    attempt.end();
    Thread.interrupted(); // The code must not leave this to the next command.
    Outcome found = attempt.needsValues() ? null : outcome(attempt, result, thrown);
    synchronized (lock) {
      if (!isClosed) { // First: until the member has stopped, its replica would commit an outcome.
        checkFailure(attempt, found == null ? null : found.thrown());
      }
      outcome = found;
      phase = found == null ? Phase.LOADING : Phase.DONE;
    }
  }

  private <C, R> Bytes call(Machine<C, R> code, Attempt attempt) {
    MachineType<C, R> type = code.type();
    R result;
    if (work == null) {
      result = code.query(decode(type, input), new MachineView(type, keys, attempt));
    } else {
      Bytes command = input;
      long millis = work.stamp().millis();
      if (work instanceof MachineEntry.Timer timer) {
        command = attempt.get(timer.due());
        attempt.delete(timer.due());
        attempt.delete(keys.timer(keys.timerOf(timer.due())));
      }
      State state = new MachineState(type, keys, attempt, millis, work.stamp().seed());
      result = code.apply(decode(type, command), state);
    }
    Bytes encoded = Bytes.copyOf(type.codec().encode(result));
    attempt.within(encoded.length(), MachineLimits.RESULT_BYTES, "bytes in its result");
    return encoded;
  }

  private static <C> C decode(MachineType<C, ?> type, Bytes bytes) {
    C command = type.codec().decode(bytes.toArray(), type.commands());
    Checks.argument(command != null, "found null, expected a %s", type.commands().getSimpleName());
    return command;
  }

  private Outcome outcome(Attempt attempt, Bytes result, Throwable thrown) {
    if (attempt.excess() != null) {
      String what = work == null ? "query" : "command";
      String reason = Text.format("machine %s: the %s has %s", name, what, attempt.excess());
      return refusal(work, Refusal.COMMAND_LIMIT, reason);
    }
    if (thrown == null) {
      return new Outcome(new OpResult.Answered(null, result), attempt.writes(), null);
    }
    String reason = isDeliberate(thrown) ? message(thrown) : describe(thrown);
    reason = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
    return new Outcome(
        OpResult.Answered.refused(Refusal.COMMAND_REFUSED, reason), firstWrites(work), thrown);
  }

  /** Whether an exception looks like a rule of the application, and not like a bug. */
  public static boolean isDeliberate(Throwable thrown) {
    Class<?> type = thrown.getClass();
    return type == IllegalArgumentException.class
        || type == IllegalStateException.class
        || type == UnsupportedOperationException.class
        || (thrown instanceof Exception && !type.getName().startsWith("java."));
  }

  private static String describe(Throwable thrown) {
    String name = thrown.getClass().getName();
    String message = message(thrown);
    return message.equals(name) ? name : name + ": " + message;
  }

  /** The exception's own methods are the application's code too, and may throw. */
  private static String message(Throwable thrown) {
    try {
      return Objects.requireNonNullElse(thrown.getMessage(), thrown.getClass().getName());
    } catch (RuntimeException e) {
      return thrown.getClass().getName();
    }
  }

  /** Other members may have the memory or the class, so a refusal would make this one diverge. */
  private void checkFailure(Attempt attempt, Throwable thrown) {
    Throwable failure = attempt.failure();
    if (work != null && (thrown instanceof OutOfMemoryError || thrown instanceof LinkageError)) {
      failure = thrown;
    }
    if (failure != null) {
      InvariantException stop =
          new InvariantException(
              Text.format(
                  "%s failed with %s%s",
                  this, failure, work == null ? "" : ". If it fails on every member, " + wayOut()));
      stop.initCause(failure);
      throw stop;
    }
  }

  /** What an operator can do if the run never returns. */
  public String wayOut() {
    return work == null
        ? "restart this member"
        : Text.format(
            "restart all members with --skip-commands %s, but only if no member has finished it: balsa doctor checks that",
            MachineCode.idText(work.stamp().seed()));
  }

  /** Where the code is now; empty if it has not begun. */
  public StackTraceElement[] stackTrace() {
    return thread == null ? new StackTraceElement[0] : thread.getStackTrace();
  }

  /** Names it without its input, which not every user may read. */
  public String title() {
    String what = work == null ? "query" : "command " + MachineCode.idText(work.stamp().seed());
    return what + " of machine " + name;
  }

  /** For the log. */
  @Override
  public String toString() {
    String shown =
        work instanceof MachineEntry.Timer timer
            ? "timer " + shown(keys.timerOf(timer.due()))
            : shown(input);
    return title() + " (" + shown + ")";
  }

  private static String shown(Bytes bytes) {
    int length = Math.min(bytes.length(), SHOWN_BYTES_MAX);
    String text = new String(bytes.slice(0, length).toArray(), StandardCharsets.UTF_8);
    return text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", " ")
        + (length < bytes.length() ? "..." : "");
  }
}
