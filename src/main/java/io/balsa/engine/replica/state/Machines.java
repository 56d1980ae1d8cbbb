package io.balsa.engine.replica.state;

import io.balsa.data.Bytes;
import io.balsa.data.Names;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.MissingMachineException;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.WorkLimits;
import io.balsa.mvcc.auth.Access;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies the entries of the application's machines, and keeps other writes away from their keys.
 * All their state is in the store, including which version of each one is active.
 */
public final class Machines {
  private static final KeyRange ALL = KeyRange.prefix(MachineKeys.PREFIX);

  /**
   * What became of an entry.
   *
   * @param result null for an entry that no client waits for and that ran no code
   * @param run null if it ran no code
   */
  public record Applied(Result result, MachineRun run) {
    private static final Applied NOTHING = new Applied(null, null);

    private static Applied refused(Refusal refusal, String detail) {
      return new Applied(new Result.Refused(refusal, detail), null);
    }
  }

  private final SortedMap<String, Integer> active = new TreeMap<>(); // As the store's keys say.
  private MachineCode code = MachineCode.NONE;
  private MachineRun run; // Of the entry under way.

  /** Sets the code that this member runs. */
  public void install(MachineCode installed) {
    code = installed;
  }

  /** The active version of each machine. */
  public SortedMap<String, Integer> active() {
    return Collections.unmodifiableSortedMap(active);
  }

  /** Throws {@link MissingMachineException} unless every active version is installed. */
  public void requireCode() {
    active.forEach(code::require);
  }

  /** The run that the next entry waits for; null for none. */
  public MachineRun run() {
    return run;
  }

  /** Finds the active versions. It visits two keys of each machine. */
  void readActive(Store store) {
    active.clear();
    Bytes from = ALL.key();
    List<PinnedReader.Found> next;
    while (!(next = PinnedReader.first(store, new KeyRange(from, ALL.end()), 1)).isEmpty()) {
      from = next.get(0).key().append(0);
      String name = MachineKeys.machineOf(next.get(0).key()).orElse("");
      if (Names.isName(name)) {
        MachineKeys keys = new MachineKeys(name);
        for (PinnedReader.Found found : PinnedReader.first(store, keys.versions(), 1)) {
          if (keys.versionOf(found.key()) > 0) {
            active.put(name, keys.versionOf(found.key()));
          }
        }
        from = keys.all().end();
      }
    }
  }

  /** Why a client's command must not be applied, on any of its paths; or null. */
  public Result.Refused check(Command command) {
    if (command instanceof Command.Write write) {
      return check(write.op());
    }
    return command instanceof Command.WriteOnce write ? check(write.op()) : null;
  }

  private Result.Refused check(Op op) {
    if (op instanceof Op.Txn txn) {
      Result.Refused refused = check(txn.then());
      return refused != null ? refused : check(txn.otherwise());
    }
    if (op instanceof Op.Put put && put.key().startsWith(MachineKeys.PREFIX)) {
      return new Result.Refused(
          Refusal.PERMISSION_DENIED,
          "only machines write keys with the prefix " + MachineKeys.PREFIX + ": submit a command");
    }
    if (op instanceof Op.DeleteRange delete) {
      for (String name : active.keySet()) {
        KeyRange own = new MachineKeys(name).all();
        if (own.contains(delete.keys().key()) || delete.keys().contains(own.key())) {
          return new Result.Refused(
              Refusal.PERMISSION_DENIED,
              Text.format(
                  "only machine %s deletes keys with the prefix %s: submit a command, or remove the machine",
                  name, own.key()));
        }
      }
    }
    return null;
  }

  private Result.Refused check(List<Op> ops) {
    for (Op op : ops) {
      Result.Refused refused = check(op);
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  /**
   * Applies an entry, or does the next step of it.
   *
   * @return null if it is not finished: if there is a {@link #run}, that must be executed first
   */
  Applied apply(MachineEntry entry, Store store, Auth auth, Effort effort) {
    if (entry instanceof MachineEntry.Work work) {
      return run == null ? begin(work, store, auth, effort) : proceed(work, store, effort);
    }
    if (entry instanceof MachineEntry.Activation activation) {
      activate(activation, store);
    }
    return entry instanceof MachineEntry.Removal
        ? remove(entry.machine(), store, effort)
        : Applied.NOTHING;
  }

  private Applied begin(MachineEntry.Work work, Store store, Auth auth, Effort effort) {
    if (work instanceof MachineEntry.Call call) {
      Refusal denied =
          auth.isEnabled() ? new Access(auth, store).checkCommand(call.by(), call.machine()) : null;
      if (denied != null) {
        return Applied.refused(denied, denied.etcdText());
      }
      Result known = call.once() == null ? null : store.knownAnswer(call.once());
      if (known != null) {
        return new Applied(known, null);
      }
    } else if (!isPending((MachineEntry.Timer) work, store)) {
      return Applied.NOTHING;
    }
    Integer version = active.get(work.machine());
    if (version == null) {
      return wasRemoved(work.machine());
    }
    if (skips(work)) {
      String reason = "an operator has skipped this command";
      MachineRun.Outcome skipped = MachineRun.refusal(work, Refusal.COMMAND_REFUSED, reason);
      return new Applied(commit(work, skipped, store, effort), null);
    }
    run = MachineRun.of(code.require(work.machine(), version), work, store);
    return null;
  }

  /** Whether the operator has told this member not to run the entry's code. */
  boolean skips(MachineEntry entry) {
    return entry instanceof MachineEntry.Work work && code.skips(work.stamp().seed());
  }

  private static boolean isPending(MachineEntry.Timer timer, Store store) {
    return PinnedReader.first(store, KeyRange.of(timer.due()), 1).stream()
        .anyMatch(found -> found.modRevision() == timer.modRevision());
  }

  private Applied proceed(MachineEntry.Work work, Store store, Effort effort) {
    if (!run.isDone()) {
      run.load();
      return null;
    }
    MachineRun done = run;
    run = null;
    done.close();
    MachineRun.Outcome outcome = done.outcome();
    if (!store.footprint().hasRoom(outcome.writes().growth(store), work.stamp().ceiling())) {
      String reason =
          "the command would exceed the store's quota, or the memory for its keys: delete keys first";
      if (work instanceof MachineEntry.Timer) { // It stays due, and the leader fires it again.
        return new Applied(new Result.Refused(Refusal.SPACE_EXCEEDED, reason), done);
      }
      outcome = MachineRun.refusal(work, Refusal.SPACE_EXCEEDED, reason);
    }
    return new Applied(commit(work, outcome, store, effort), done);
  }

  /** A session remembers refusals too: a repetition must not succeed after its caller saw one. */
  private static Result commit(
      MachineEntry.Work work, MachineRun.Outcome outcome, Store store, Effort effort) {
    Once once = work instanceof MachineEntry.Call call ? call.once() : null;
    return outcome.writes().commit(store, outcome.answer(), once, effort);
  }

  private void activate(MachineEntry.Activation activation, Store store) {
    int before = active.getOrDefault(activation.machine(), 0);
    if (activation.version() > before) {
      MachineKeys keys = new MachineKeys(activation.machine());
      StagedWrites writes = new StagedWrites();
      for (PinnedReader.Found old : PinnedReader.first(store, keys.versions(), Integer.MAX_VALUE)) {
        writes.delete(old.key());
      }
      writes.put(keys.version(activation.version()), Bytes.EMPTY);
      writes.commit(store, new OpResult.Answered(null, Bytes.EMPTY), null, Effort.step());
      active.put(activation.machine(), activation.version());
    }
  }

  private Applied remove(String machine, Store store, Effort effort) {
    if (!active.containsKey(machine)) {
      return wasRemoved(machine);
    }
    Op delete = new Op.DeleteRange(new MachineKeys(machine).all(), false);
    Result result = store.apply(new Command.Write(delete), WorkLimits.NONE, effort);
    if (result == null) {
      return null;
    }
    active.remove(machine);
    return new Applied(result, null);
  }

  private static Applied wasRemoved(String machine) {
    return Applied.refused(Refusal.MACHINE_NOT_FOUND, "machine " + machine + " is not active");
  }
}
