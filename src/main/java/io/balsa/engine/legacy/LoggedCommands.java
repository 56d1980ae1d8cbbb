package io.balsa.engine.legacy;

import io.balsa.data.InvariantException;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.Lane;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.machine.Program;
import io.balsa.engine.machine.Task;
import io.balsa.machine.Codec;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies log entries in the format of release 0.3.0 that contain a command or timer of an
 * application's state machine. Every member runs the application's code for such an entry, and all
 * later entries wait until that code returns.
 */
public final class LoggedCommands {
  private static final Logger LOG = LoggerFactory.getLogger(LoggedCommands.class);
  private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final MachineCode code;
  // There is no timeout, because one member might finish a command that another member abandoned.
  private final Lane lane = new Lane(Long.MAX_VALUE);
  private MachineEntry.Work work; // The entry whose run began most recently.
  private MachineRun run; // Null between entries.
  private long logAfterNanos;

  public LoggedCommands(MachineCode code) {
    this.code = code;
  }

  /** Returns a command's id as operators see it. */
  public static String id(MachineEntry.Work work) {
    return HexFormat.of().toHexDigits(work.stamp().seed());
  }

  /** Throws {@link MissingMachineException} unless exactly this version is installed. */
  public Program<?, ?> require(String machine, int version) {
    Program<?, ?> program = code.runnable(machine, version);
    if (program == null || program.version() != version) {
      throw new MissingMachineException(machine, version, code.versions(machine));
    }
    Codec codec = program.type().codec();
    return program.logged(codec.equals(Codec.json()) ? JsonCodec.INSTANCE : codec);
  }

  /** Whether the operator has told this member not to run the entry's code. */
  public boolean skips(MachineEntry.Work entry) {
    return code.skipped().contains(entry.stamp().seed());
  }

  /** Returns false if the timer has fired or changed since it was proposed. */
  public static boolean isPending(MachineEntry.Timer timer, Store store) {
    return PinnedReader.first(store, KeyRange.of(timer.due()), 1).stream()
        .anyMatch(found -> found.modRevision() == timer.modRevision());
  }

  /** Returns the run that the next entry waits for, or null. */
  public MachineRun run() {
    return run;
  }

  /** Returns the pending run if a thread should execute it now, and otherwise null. */
  public MachineRun take(long nowNanos) {
    return lane.take(run, nowNanos);
  }

  /**
   * Applies an entry of an active machine, or continues to apply it.
   *
   * @return null until the entry's {@link #run} has an outcome
   * @throws InvariantException if this member cannot run the command, and must stop
   */
  public Result apply(MachineEntry.Work entry, int version, Store store, Effort effort) {
    if (skips(entry)) {
      String reason = "an operator has skipped this command";
      return commit(
          entry, MachineRun.Outcome.refused(Refusal.COMMAND_REFUSED, reason), store, effort);
    }
    if (run == null) {
      work = entry;
      logAfterNanos = STUCK_NANOS;
      run = new MachineRun(require(entry.machine(), version), task(entry), store, new Overlay());
    }
    run.load();
    MachineRun.Outcome outcome = run.outcome();
    if (outcome == null) {
      return null;
    }
    checkFailure(outcome.thrown());
    run.close();
    run = null;
    Footprint growth = outcome.writes().growth(store::valueLength);
    if (!store.footprint().hasRoom(growth, entry.stamp().ceiling())) {
      String reason =
          "the command would exceed the store's quota, or the memory for its keys: delete keys first";
      if (entry instanceof MachineEntry.Timer) {
        // The timer stays due, and the leader fires it again.
        return new Result.Refused(Refusal.SPACE_EXCEEDED, reason);
      }
      outcome = MachineRun.Outcome.refused(Refusal.SPACE_EXCEEDED, reason);
    }
    return commit(entry, outcome, store, effort);
  }

  private static Task task(MachineEntry.Work entry) {
    MachineEntry.Stamp stamp = entry.stamp();
    return switch (entry) {
      case MachineEntry.Call call -> new Task.Command(call.command(), stamp.millis(), stamp.seed());
      case MachineEntry.Timer timer ->
          new Task.Timer(timer.due(), stamp.millis(), stamp.seed(), false);
    };
  }

  /**
   * Stops this member if the command lacked memory or a class. The command may succeed on other
   * members, so refusing it would make this member diverge.
   */
  private void checkFailure(Throwable thrown) {
    if (thrown instanceof OutOfMemoryError || thrown instanceof LinkageError) {
      InvariantException stop =
          new InvariantException(
              Text.format(
                  "%s failed with %s. If it fails on every member, %s", run, thrown, wayOut()));
      stop.initCause(thrown);
      throw stop;
    }
  }

  private static Result commit(
      MachineEntry.Work entry, MachineRun.Outcome outcome, Store store, Effort effort) {
    OpResult.Answered answer = outcome.answer();
    if (entry instanceof MachineEntry.Timer timer && answer.refusal() != null) {
      MachineKeys keys = new MachineKeys(timer.machine());
      outcome.writes().delete(timer.due());
      outcome.writes().delete(keys.timer(keys.timerOf(timer.due())));
      LOG.warn(
          "a timer of machine {} was refused and is dropped: {}", timer.machine(), answer.value());
    }
    Once once = entry instanceof MachineEntry.Call call ? call.once() : null;
    // Omit the refusal's code, because release 0.3.0 stored none.
    OpResult.Answered plain = new OpResult.Answered(answer.refusal(), answer.value());
    return outcome.writes().commit(store, entry.machine(), plain, once, effort);
  }

  // ---- A command that does not return

  /** Logs a stuck command with its stack trace, at growing intervals. */
  public void tick(long nowNanos) {
    lane.tick(nowNanos);
    if (run != null && lane.ranNanos() >= logAfterNanos) {
      logAfterNanos = 2 * lane.ranNanos();
      LOG.error("machine is stuck: {}", stuck().orElseThrow().text(), run.whereabouts());
    }
  }

  /**
   * A command that does not return, and so blocks all writes.
   *
   * @param condition says which command has run for how long
   * @param text the condition and the remedy
   */
  public record Stuck(String id, String machine, String condition, String text) {}

  /** Returns the stuck command, or empty if no command is stuck. */
  public Optional<Stuck> stuck() {
    if (lane.ranNanos() < STUCK_NANOS) {
      return Optional.empty();
    }
    String condition =
        Text.format(
            "command %s of machine %s has not returned for %d s",
            id(work), work.machine(), TimeUnit.NANOSECONDS.toSeconds(lane.ranNanos()));
    return Optional.of(
        new Stuck(
            id(work), work.machine(), condition, condition + ". If it never will, " + wayOut()));
  }

  private String wayOut() {
    return Text.format(
        "restart all members with skip-commands=%s, but only if no member has finished it: diagnose the cluster to check that",
        id(work));
  }
}
