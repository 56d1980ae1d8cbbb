package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.OpResult;

/**
 * Sets aside ("parks") a state machine's timer whose command has failed. Timers are stored as keys,
 * and parking moves a timer to separate keys where it no longer fires. This class also retries or
 * drops a parked timer on request.
 *
 * <p>A command's writes are normally limited in size. The writes of this class are not, because it
 * must be able to move even the largest timer.
 */
final class TimerParking {
  static final OpResult.Answered DONE = new OpResult.Answered(null, Bytes.EMPTY);

  private TimerParking() {}

  static OpResult.Answered park(Task.Park task, MachineKeys keys, Attempt attempt) {
    Bytes timer = keys.timerOf(task.due());
    StagedWrites writes = attempt.writes();
    writes.put(keys.parkedCommand(timer), attempt.get(task.due()));
    writes.put(keys.parked(timer), Bytes.utf8(task.reason()));
    writes.delete(task.due());
    writes.delete(keys.timer(timer));
    if (attempt.contains(keys.ahead(task.due()))) {
      writes.delete(keys.ahead(task.due()));
    }
    return DONE;
  }

  static OpResult.Answered unpark(Task.Unpark task, MachineKeys keys, Attempt attempt) {
    Bytes timer = task.timer();
    Bytes command = attempt.get(keys.parkedCommand(timer));
    if (command == null) {
      return OpResult.Answered.refused(
          Refusal.KEY_NOT_FOUND, "no timer " + MachineView.string(timer) + " is parked");
    }
    StagedWrites writes = attempt.writes();
    writes.delete(keys.parked(timer));
    writes.delete(keys.parkedCommand(timer));
    if (task.isRetried()) {
      writes.put(keys.timer(timer), MachineState.text(task.millis()));
      writes.put(keys.due(task.millis(), timer), command);
    }
    return DONE;
  }
}
