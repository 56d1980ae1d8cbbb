package io.balsa.restore;

import io.balsa.data.InvariantException;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.legacy.LoggedCommands;
import io.balsa.engine.legacy.MissingMachineException;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.replica.snapshot.Replayer;
import io.balsa.engine.replica.state.Machines;
import io.balsa.raft.message.Entry;
import io.balsa.storage.file.StorageException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands of cluster version 3 in a survivor's log, and names one that fails or does not
 * return.
 */
final class CommandReplay implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CommandReplay.class);
  private static final long OVERDUE_SECONDS = 5;

  private final Replayer replayer;
  private final Machines machines;
  private final ScheduledThreadPoolExecutor watchdog = new ScheduledThreadPoolExecutor(1);

  /** Installs the code. */
  CommandReplay(Replayer replayer, Machines machines, MachineCode code) {
    this.replayer = replayer;
    this.machines = machines;
    machines.install(code);
    watchdog.setRemoveOnCancelPolicy(true);
  }

  /** Applies an entry with this payload. */
  void apply(Entry entry, MachineEntry.Work work) throws StorageException {
    Future<?> overdue = watchdog.schedule(() -> warn(work), OVERDUE_SECONDS, TimeUnit.SECONDS);
    try {
      replayer.apply(entry);
    } catch (MissingMachineException e) {
      throw new StorageException(
          Text.format(
              "the log has commands for version %d of machine %s: pass its class in the settings machines and machine-class-path; nothing was changed",
              machines.active().get(work.machine()), work.machine()));
    } catch (InvariantException e) {
      if (e.getCause() instanceof LinkageError missing) {
        throw new StorageException(
            Text.format(
                "machine %s failed with %s: add its libraries to machine-class-path; nothing was changed",
                work.machine(), missing));
      }
      throw e;
    } finally {
      overdue.cancel(false);
    }
  }

  private static void warn(MachineEntry.Work work) {
    String id = LoggedCommands.id(work);
    LOG.warn(
        "command {} of machine {} has not returned for {} s. If it never will, stop this process and recover with skip-commands={}",
        id,
        work.machine(),
        OVERDUE_SECONDS,
        id);
  }

  @Override
  public void close() {
    watchdog.shutdownNow();
  }
}
