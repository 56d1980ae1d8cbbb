package io.balsa.engine;

import io.balsa.data.Bytes;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Once;
import java.util.List;

/** The payloads of log entries that concern an application's machines. */
public sealed interface MachineEntry extends Envelope.Payload {
  /** The name of the machine. */
  String machine();

  /**
   * What the proposer adds to a command, so that all members run it alike.
   *
   * @param millis the proposer's time of day
   * @param seed of the command's random numbers; also its id in the log and for operators
   * @param ceiling the command must not enlarge the store beyond it
   */
  record Stamp(long millis, long seed, Footprint ceiling) {}

  /** An entry that runs the application's code. */
  sealed interface Work extends MachineEntry {
    Stamp stamp();
  }

  /**
   * A client's command.
   *
   * @param once null if it is applied as often as it is sent
   */
  record Call(String machine, Bytes command, Once once, Credentials by, Stamp stamp)
      implements Work {}

  /**
   * The leader fires a timer. Without effect if the timer has fired or changed since.
   *
   * @param due its key, which holds the command
   * @param modRevision of that key
   */
  record Timer(String machine, Bytes due, long modRevision, Stamp stamp) implements Work {}

  /** Every member has this version of a machine: it runs from this entry on. */
  record Activation(String machine, int version) implements MachineEntry {}

  /** Deletes a machine's keys and timers. Members need its code no longer. */
  record Removal(String machine) implements MachineEntry {}

  /** The proposing member has these versions of a machine, which are newer than the active one. */
  record Report(String machine, List<Integer> versions) implements MachineEntry {
    public Report {
      versions = List.copyOf(versions);
    }
  }
}
