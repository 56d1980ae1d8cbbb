package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Overlay;
import io.balsa.engine.machine.Task;
import io.balsa.mvcc.Store;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;

/**
 * A run of the application's code on a leader, with all that is needed to repeat it.
 *
 * @param isUpgraded whether it was the code of the upgrade
 * @param isOfNewerCode as of {@link Task.Timer}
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
  /** Null unless it is a command or timer. The run must have an outcome. */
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

  /** The same run on a store as it is now, with nothing in flight. The caller must close it. */
  MachineRun again(Releases releases, Store store) {
    Task task =
        isTimer
            ? new Task.Timer(inputBytes(), millis, seed, isOfNewerCode)
            : new Task.Command(inputBytes(), millis, seed);
    return new MachineRun(releases.reference(isUpgraded), task, store, new Overlay());
  }
}
