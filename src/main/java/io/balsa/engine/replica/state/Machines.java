package io.balsa.engine.replica.state;

import io.balsa.data.Bytes;
import io.balsa.data.Names;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.legacy.LoggedCommands;
import io.balsa.engine.legacy.MissingMachineException;
import io.balsa.engine.machine.MachineCode;
import io.balsa.mvcc.Effort;
import io.balsa.mvcc.PinnedReader;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.WorkLimits;
import io.balsa.mvcc.auth.Access;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.EntryId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Applies the entries of the application's machines, and keeps other writes away from their keys.
 * Their values, timers and active versions are keys in the store.
 */
public final class Machines {
  private static final KeyRange ALL = KeyRange.prefix(MachineKeys.PREFIX);

  /**
   * What became of an entry.
   *
   * @param result null for a void outcome, and for an entry that has no answer
   */
  record Applied(Result result) {
    private static final Applied NOTHING = new Applied(null);
  }

  private final SortedMap<String, Integer> active = new TreeMap<>(); // As the store's keys say.
  private final ClusterState cluster;
  private final Auth auth;
  private LoggedCommands legacy = new LoggedCommands(MachineCode.NONE);

  Machines(ClusterState cluster, Auth auth) {
    this.cluster = cluster;
    this.auth = auth;
  }

  /** Sets the code for the entries of cluster version 3. No other entries need code. */
  public void install(MachineCode code) {
    legacy = new LoggedCommands(code);
  }

  public LoggedCommands legacy() {
    return legacy;
  }

  /** Throws {@link MissingMachineException} if this member must run code that it lacks. */
  public void requireCode() {
    if (!cluster.hasOutcomes()) {
      active.forEach(legacy::require);
    }
  }

  /** The active version of each machine. */
  public SortedMap<String, Integer> active() {
    return Collections.unmodifiableSortedMap(active);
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
    return switch (command) {
      case Command.Write write -> check(write.op());
      case Command.WriteOnce write -> check(write.op());
      case Command.Compact _,
          Command.RaiseRevision _,
          Command.LeaseGrant _,
          Command.LeaseRevoke _,
          Command.LeaseKeepAlive _,
          Command.LeaseExpire _,
          Command.LeaseDrop _,
          Command.LeaseCheckpoint _ ->
          null;
    };
  }

  private Result.Refused check(Op op) {
    return switch (op) {
      case Op.Put put ->
          put.key().startsWith(MachineKeys.PREFIX)
              ? new Result.Refused(
                  Refusal.PERMISSION_DENIED,
                  "only machines write keys with the prefix "
                      + MachineKeys.PREFIX
                      + ": submit a command")
              : null;
      case Op.DeleteRange delete -> checkDeletion(delete.keys());
      case Op.Range _ -> null;
      case Op.Txn txn -> {
        Result.Refused refused = check(txn.then());
        yield refused != null ? refused : check(txn.otherwise());
      }
    };
  }

  private Result.Refused checkDeletion(KeyRange keys) {
    for (String name : active.keySet()) {
      KeyRange own = new MachineKeys(name).all();
      if (own.contains(keys.key()) || keys.contains(own.key())) {
        return new Result.Refused(
            Refusal.PERMISSION_DENIED,
            Text.format(
                "only machine %s deletes keys with the prefix %s: submit a command, or remove the machine",
                name, own.key()));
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

  /** The answer to a command that must not run: its user is denied, or its session has one. */
  public Result known(String machine, Once once, Credentials by, Store store) {
    Access access = new Access(auth, store);
    Refusal denied = auth.isEnabled() ? access.checkCommand(by, machine) : null;
    denied = denied != null ? denied : access.checkSession(by, once);
    if (denied != null) {
      return new Result.Refused(denied, denied.etcdText());
    }
    return once == null ? null : store.knownAnswer(once, new MachineKeys(machine).root());
  }

  /**
   * Applies an entry, or does the next step of it.
   *
   * @return null if it is not finished
   */
  Applied apply(MachineEntry entry, EntryId id, Store store, Effort effort) {
    return switch (entry) {
      case MachineEntry.Outcome outcome -> new Applied(apply(outcome, id.term(), store, effort));
      case MachineEntry.Work work -> applyLegacy(work, store, effort);
      case MachineEntry.Removal _ -> remove(entry.machine(), store, effort);
      case MachineEntry.Activation activation -> {
        activate(activation, id.index(), store);
        yield Applied.NOTHING;
      }
      case MachineEntry.Trial trial -> {
        if (active.containsKey(entry.machine())) {
          cluster.setTrial(trial);
        }
        yield Applied.NOTHING;
      }
      case MachineEntry.Submission _, MachineEntry.Abdication _, MachineEntry.Report _ ->
          Applied.NOTHING;
    };
  }

  /**
   * Returns null if the outcome is void. A session remembers refusals too: a repetition must not
   * succeed after its caller saw one.
   */
  private Result apply(MachineEntry.Outcome outcome, long term, Store store, Effort effort) {
    String machine = outcome.machine();
    // Its member takes a command for lost once it has applied an entry of a later term.
    if (outcome.id().term() != term
        || !active.containsKey(machine)
        || !outcome.previous().equals(cluster.lastOutcome(machine))) {
      return null;
    }
    Result known =
        outcome.ticket() == null ? null : known(machine, outcome.once(), outcome.by(), store);
    if ((known == null) == (outcome.answer() == null)) {
      return null; // The user or the session has changed since the leader looked.
    }
    cluster.setLastOutcome(machine, outcome.id());
    if (known != null) {
      return known;
    }
    if (outcome.once() != null) {
      new Access(auth, store).claim(outcome.by(), outcome.once().session());
    }
    return outcome.writes().commit(store, machine, outcome.answer(), outcome.once(), effort);
  }

  private Applied applyLegacy(MachineEntry.Work work, Store store, Effort effort) {
    if (cluster.hasOutcomes()) {
      String detail = "the cluster version was raised meanwhile: try again";
      return new Applied(new Result.Refused(Refusal.NO_LEADER, detail));
    }
    if (work instanceof MachineEntry.Call call) {
      Result known = known(call.machine(), call.once(), call.by(), store);
      if (known != null) {
        return new Applied(known);
      }
    } else if (!LoggedCommands.isPending((MachineEntry.Timer) work, store)) {
      return Applied.NOTHING;
    }
    Integer version = active.get(work.machine());
    if (version == null) {
      return wasRemoved(work.machine());
    }
    Result result = legacy.apply(work, version, store, effort);
    return result == null ? null : new Applied(result);
  }

  private void activate(MachineEntry.Activation activation, long index, Store store) {
    int before = active.getOrDefault(activation.machine(), 0);
    if (activation.version() > before) {
      MachineKeys keys = new MachineKeys(activation.machine());
      StagedWrites writes = new StagedWrites();
      for (PinnedReader.Found old : PinnedReader.first(store, keys.versions(), Integer.MAX_VALUE)) {
        writes.delete(old.key());
      }
      writes.put(keys.version(activation.version()), Bytes.EMPTY);
      writes.commit(
          store,
          activation.machine(),
          new OpResult.Answered(null, Bytes.EMPTY),
          null,
          Effort.step());
      active.put(activation.machine(), activation.version());
      if (cluster.hasOutcomes()) { // Voids what the old version has computed.
        cluster.setLastOutcome(activation.machine(), MachineEntry.Link.after(index));
      }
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
    cluster.forgetMachine(machine);
    return new Applied(result);
  }

  private static Applied wasRemoved(String machine) {
    String detail = "machine " + machine + " is not active";
    return new Applied(new Result.Refused(Refusal.MACHINE_NOT_FOUND, detail));
  }
}
