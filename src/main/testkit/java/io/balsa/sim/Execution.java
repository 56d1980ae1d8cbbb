package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.machine.Task;
import io.balsa.mvcc.Store;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;

/**
 * Records the inputs and the effect of one command or timer that a simulated leader ran. The
 * simulator repeats the run from this record to check that the application's state machine is
 * deterministic.
 *
 * @param isUpgraded whether the run used the new version of the state machine, in a simulation that
 *     upgrades the application
 * @param isOfNewerCode whether this run fired a timer that a newer version of the state machine may
 *     have set. Such a timer's command is decoded more strictly
 * @param input a client's command, or the key of a timer
 */
record Execution(
    boolean isUpgraded,
    boolean isTimer,
    boolean isOfNewerCode,
    String input,
    long millis,
    long seed,
    Effect effect)
    implements Serializable {
  /** Records a run, which must have an outcome. Returns null unless it ran a command or a timer. */
  static Execution of(MachineRun run, Releases releases) {
    boolean isUpgraded = releases.isUpgrade(run.program());
    if (run.task() instanceof Task.Timer timer) {
      return new Execution(
          isUpgraded,
          true,
          timer.isOfNewerCode(),
          text(timer.due()),
          timer.millis(),
          timer.seed(),
          Effect.of(run));
    }
    return run.task() instanceof Task.Command command
        ? new Execution(
            isUpgraded,
            false,
            false,
            text(command.input()),
            command.millis(),
            command.seed(),
            Effect.of(run))
        : null;
  }

  static String text(Bytes bytes) {
    return new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
  }

  Bytes inputBytes() {
    return Bytes.wrap(input.getBytes(StandardCharsets.ISO_8859_1));
  }

  /**
   * Creates the same run on the store's current state, without any writes in flight. The caller
   * must close the run.
   */
  MachineRun again(Releases releases, Store store) {
    Task task =
        isTimer
            ? new Task.Timer(inputBytes(), millis, seed, isOfNewerCode)
            : new Task.Command(inputBytes(), millis, seed);
    return new MachineRun(releases.reference(isUpgraded), task, store, new Overlay());
  }
}
