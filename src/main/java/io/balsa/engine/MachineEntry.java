package io.balsa.engine;

import io.balsa.data.Bytes;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import java.util.List;

/** The payloads of log entries that concern an application's machines. */
public sealed interface MachineEntry extends Envelope.Payload {
  /** The name of the machine. */
  String machine();

  /**
   * Names a client's request on its way from a member to the leader, and back through the log.
   *
   * @param run drawn by each process of the member
   * @param number grows with each request of that run for one machine
   */
  record Ticket(long member, long run, long number) {}

  /** Names an outcome: the term of its leader, and a number that this leader gives only once. */
  record Link(long term, long sequence) {
    /** What precedes the first outcome after the entry of this index. No leader has term 0. */
    public static Link after(long index) {
      return new Link(0, index);
    }
  }

  /**
   * A client's request, for the leader to run. It travels like a proposal, but never enters the
   * log.
   *
   * @param input the command, or the name of a parked timer
   * @param once null if it takes effect as often as it is sent
   * @param run as of its {@link Ticket}
   * @param timeoutMillis after which nobody waits for it
   */
  record Submission(
      String machine,
      Kind kind,
      Bytes input,
      Once once,
      Credentials by,
      long run,
      long timeoutMillis)
      implements MachineEntry {
    /** What is asked for. The ordinal is sent. */
    public enum Kind {
      COMMAND,
      RETRY_TIMER,
      DROP_TIMER
    }
  }

  /**
   * What the leader's run of a command or timer has done. It is void, and the leader runs the
   * command again, unless it is in the log of that leader's term and {@code previous} is the
   * machine's last outcome: then the machine's keys are exactly those that the run has read.
   *
   * @param ticket null unless a client has asked for it
   * @param once null for none
   * @param answer null if the leader did not run the command, because its user is denied or its
   *     session has an answer
   * @param isGrowing whether a full disk refuses it
   */
  record Outcome(
      String machine,
      Link id,
      Link previous,
      Ticket ticket,
      Once once,
      Credentials by,
      OpResult.Answered answer,
      StagedWrites writes,
      boolean isGrowing)
      implements MachineEntry {}

  /**
   * The leader is about to run timers that an earlier leader may have died of.
   *
   * @param due one timer's key; or the first and last key of a batch, around the byte 0xff
   * @param attempts how many leaders have begun it, with this one; 0 once it has done no harm
   */
  record Trial(String machine, Bytes due, long attempts) implements MachineEntry {}

  /** The leader cannot run the machine, and a voter that can should take over. */
  record Abdication(String machine) implements MachineEntry {}

  /** Every member has this version of a machine: it runs from this entry on. */
  record Activation(String machine, int version) implements MachineEntry {}

  /** Deletes a machine's keys and timers. */
  record Removal(String machine) implements MachineEntry {}

  /** The proposing member has these versions of a machine, which are newer than the active one. */
  record Report(String machine, List<Integer> versions) implements MachineEntry {
    public Report {
      versions = List.copyOf(versions);
    }
  }

  // ---- Cluster version 3

  /** An entry whose code every member runs. */
  sealed interface Work extends MachineEntry {
    Stamp stamp();
  }

  /**
   * What the proposer adds to {@link Work}, so that all members run it alike.
   *
   * @param millis the proposer's time of day
   * @param seed of the command's random numbers; also its id in the log and for operators
   * @param ceiling the command must not enlarge the store beyond it
   */
  record Stamp(long millis, long seed, Footprint ceiling) {}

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
}
