package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Task;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.View;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.Entry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks during a simulation that an application's state machine is executed correctly.
 *
 * <p>In Balsa, only the leader runs a command, and the log replicates the command's result and
 * writes. The simulator's {@link Oracle} applies every committed entry to a reference state of its
 * own. This class compares the cluster's behaviour with that state, and requires that:
 *
 * <ul>
 *   <li>Every applied result and its writes were computed by a leader, and running the command
 *       again on the reference state reproduces them.
 *   <li>No command or timer takes effect twice.
 *   <li>The application's invariants hold after every command and timer.
 *   <li>A query sees a revision that was current at some point during the query.
 *   <li>Once the cluster has switched to a new version of the state machine, no older version runs.
 * </ul>
 */
final class MachineOracle {
  private static final int RECENT_MAX = 8;

  private final Simulation world;
  private final SimMachine machine;
  private final MachineKeys keys;
  private final Map<MachineEntry.Ticket, Bytes> commands = new HashMap<>();
  private final Map<Effect, Set<Execution>> executed = new HashMap<>();
  private final Map<Long, Execution> committed = new HashMap<>(); // Keyed by log index.
  private final Map<Once, Reply> replies = new HashMap<>();
  private final Map<Bytes, Reply> repliesWithoutSession = new HashMap<>(); // By command.
  private final Set<Bytes> refusedWithoutSession = new HashSet<>();
  private final Set<KeyValue> fired = new HashSet<>(); // The keys of timers, as they were set.
  private final Deque<String> recent = new ArrayDeque<>();
  private String lastRun; // Describes the run of the last outcome; null if no code ran.
  private long accepted;

  MachineOracle(Simulation world, SimMachine machine) {
    this.world = world;
    this.machine = machine;
    this.keys = new MachineKeys(machine.name());
  }

  /**
   * Returns the execution behind the entry at a log index, or null unless the entry is an outcome
   * of application code.
   */
  Execution executionAt(long index) {
    return committed.get(index);
  }

  /** Returns the only correct reply to a command, or null if the command has not run. */
  Reply replyTo(Request.MachineCommand command) {
    return command.once() == null
        ? repliesWithoutSession.get(command.command())
        : replies.get(command.once());
  }

  /** Records that a client was told that a command without a session will never take effect. */
  void refused(Bytes command) {
    Violation.unless(
        !repliesWithoutSession.containsKey(command), "refused %s took effect", command);
    refusedWithoutSession.add(command);
  }

  /** Returns how many commands the machine has accepted since the set-up. */
  long accepted() {
    return accepted;
  }

  boolean isSetUp() {
    int commands = machine.application.setUp().size();
    return commands == 0 || replies.containsKey(new Once(SimMachine.FIRST_SESSION, commands));
  }

  /** Lists the last commands for an error message, starting with a line break. */
  String recent() {
    return "\nthe last commands, oldest first:\n  " + String.join("\n  ", recent);
  }

  /** Returns the machine's active version at a revision, or 0 if it was not active. */
  int versionAt(long revision) {
    return world.oracle.itemsAt(keys.versions(), revision).stream()
        .mapToInt(item -> keys.versionOf(item.key()))
        .sum();
  }

  // ---- Commands

  /** Records the commands that a leader has received. */
  void submitted(List<Entry> entries) {
    for (Entry entry : entries) {
      try {
        Envelope envelope = Envelope.decode(entry.data());
        MachineEntry.Submission sent = (MachineEntry.Submission) envelope.payload();
        commands.put(
            new MachineEntry.Ticket(envelope.origin(), sent.run(), envelope.number()),
            sent.input());
      } catch (MalformedException e) {
        throw new Violation("a command cannot be read", e);
      }
    }
  }

  /** Checks and records a run that a member has completed. */
  void ran(MachineRun run) {
    int version = run.program().version();
    int active = versionAt(run.revision());
    // Parking runs no application code, and keeps the program of the run that failed.
    Violation.unless(
        version >= active || run.task() instanceof Task.Park,
        "%s ran version %d while %d is active",
        run,
        version,
        active);
    MachineRun.Outcome outcome = run.outcome();
    if (outcome.answer().refusal() == Refusal.COMMAND_LIMIT) {
      throw new MachineDefect(run + " exceeds a limit: " + outcome.answer().value());
    }
    if (outcome.bug() != null) {
      throw new MachineDefect(
          run + " threw an unexpected exception: " + outcome.answer().value() + recent(),
          outcome.thrown());
    }
    Execution execution = Execution.of(run, machine.releases);
    if (execution != null) {
      executed.computeIfAbsent(execution.effect(), first -> new LinkedHashSet<>()).add(execution);
    }
  }

  /** Applies an outcome to the reference state, and repeats its run on the preceding state. */
  EngineInsight.Applied apply(MachineEntry.Outcome outcome, Supplier<EngineInsight.Applied> apply) {
    Store store = world.oracle.store();
    List<Execution> candidates = candidates(outcome);
    // Run each candidate twice on the same instance, to reveal state that is kept in a field.
    List<MachineRun> runs =
        candidates.stream()
            .flatMap(each -> Stream.of(each, each))
            .map(each -> each.again(machine.releases, store))
            .toList();
    EngineInsight.Applied applied = apply.get();
    lastRun = runs.isEmpty() ? null : runs.get(0).toString();
    if (applied.result() != null
        && !candidates.isEmpty()
        && machine.application.isDeterministic()) {
      committed.put(world.oracle.lastIndex(), repeat(candidates, runs));
    }
    runs.forEach(MachineRun::close);
    return applied;
  }

  /**
   * Returns the leaders' runs that may have produced this outcome. The list is empty if Balsa
   * created the outcome without application code.
   */
  private List<Execution> candidates(MachineEntry.Outcome outcome) {
    OpResult.Answered answer = outcome.answer();
    if (answer == null
        || isParking(outcome)
        || recordsCode(outcome)
        || (answer.refusal() != null && answer.refusal() != Refusal.COMMAND_REFUSED)) {
      return List.of();
    }
    Bytes command = commands.get(outcome.ticket());
    List<Execution> found =
        executed.getOrDefault(Effect.of(answer, outcome.writes()), Set.of()).stream()
            .filter(each -> command == null ? each.isTimer() : each.inputBytes().equals(command))
            .toList();
    Violation.unless(!found.isEmpty(), "no leader has computed the outcome %s", outcome.id());
    return found;
  }

  private boolean recordsCode(MachineEntry.Outcome outcome) {
    return !outcome.writes().within(keys.codes()).isEmpty();
  }

  private boolean isParking(MachineEntry.Outcome outcome) {
    KeyRange parked = KeyRange.prefix(keys.parked(Bytes.EMPTY));
    return outcome.writes().within(parked).values().stream().anyMatch(Optional::isPresent);
  }

  /** Returns a candidate whose effect both repeated runs reproduce, or throws if there is none. */
  private Execution repeat(List<Execution> candidates, List<MachineRun> runs) {
    MachineDefect defect = null;
    for (int i = candidates.size() - 1; i >= 0; i--) {
      defect = difference(candidates.get(i), runs.get(2 * i));
      defect = defect != null ? defect : difference(candidates.get(i), runs.get(2 * i + 1));
      if (defect == null) {
        return candidates.get(i);
      }
    }
    throw defect;
  }

  private MachineDefect difference(Execution first, MachineRun again) {
    machine.watchdog.execute(again);
    return first
        .effect()
        .difference(Effect.of(again), "when it ran again")
        .map(
            text ->
                new MachineDefect(
                    again + " is not deterministic: " + text + machine.releases.suspects(),
                    again.outcome().thrown()))
        .orElse(null);
  }

  /**
   * Checks an entry that the oracle has applied.
   *
   * @param before the revision before the entry
   */
  void applied(MachineEntry entry, Result result, long before) {
    if (entry instanceof MachineEntry.Activation && versionAt(before) > 0) {
      world.coverage.count(Rare.MACHINE_UPGRADED);
    } else if (entry instanceof MachineEntry.Trial) {
      world.coverage.count(Rare.TIMER_TRIED);
    } else if (entry instanceof MachineEntry.Outcome outcome) {
      if (result == null) {
        world.coverage.count(Rare.OUTCOME_VOID);
      } else if (outcome.answer() == null) {
        world.coverage.count(Rare.COMMAND_REPEATED);
      } else if (!recordsCode(outcome)) {
        tookEffect(outcome, (Result.Written) result, before);
      }
    }
    Violation.unless(
        !(entry instanceof MachineEntry.Work || entry instanceof MachineEntry.Submission),
        "the log has a command: %s",
        entry);
  }

  private void tookEffect(MachineEntry.Outcome outcome, Result.Written written, long before) {
    String what = lastRun != null ? lastRun : "an outcome without code";
    Effect effect = Effect.of(outcome.answer(), outcome.writes());
    recent.add(what + ": " + Effect.shown(effect.result(), 0));
    if (recent.size() > RECENT_MAX) {
      recent.remove();
    }
    if (outcome.ticket() == null) {
      fired(outcome, what, before);
    } else {
      boolean wasSetUp = isSetUp();
      Reply reply = Reply.of(written.revision(), written.result());
      Bytes command = commands.get(outcome.ticket());
      Reply first =
          outcome.once() == null
              ? repliesWithoutSession.put(command, reply)
              : replies.put(outcome.once(), reply);
      Violation.unless(first == null, "%s took effect twice", what);
      Violation.unless(!refusedWithoutSession.contains(command), "refused %s took effect", what);
      if (!wasSetUp && effect.isRefused()) {
        throw new MachineDefect("the set-up failed: " + what + " was refused: " + effect.answer());
      }
      accepted += wasSetUp && reply instanceof Reply.Done ? 1 : 0;
    }
    if (isSetUp()) {
      machine.application.invariants().forEach((name, holds) -> check(name, holds, what));
    }
  }

  private void fired(MachineEntry.Outcome outcome, String what, long before) {
    world.coverage.count(isParking(outcome) ? Rare.TIMER_PARKED : Rare.TIMER_FIRED);
    Execution execution = committed.get(world.oracle.lastIndex());
    if (execution != null) {
      KeyValue due = world.oracle.itemAt(execution.inputBytes(), before);
      Violation.unless(due != null && fired.add(due), "%s fired twice, or was cancelled", what);
      Violation.unless(keys.dueBy(execution.millis()).contains(due.key()), "%s is early", what);
    }
  }

  private void check(String invariant, Predicate<View> holds, String after) {
    long revision = world.oracle.revision();
    View view = new PastView(world.oracle, codeAt(revision).get(0).type(), revision);
    String what = "invariant \"" + invariant + "\"";
    Throwable thrown = null;
    try {
      if (machine.watchdog.call(what, () -> holds.test(view))) {
        return;
      }
    } catch (RuntimeException | AssertionError e) {
      thrown = e;
    }
    throw new MachineDefect(
        what + " is broken after " + after + (thrown == null ? "" : ": " + thrown) + recent(),
        thrown);
  }

  // ---- Queries

  /**
   * Checks a member's reply to a query, which is a result or the machine's refusal.
   *
   * @param since the newest revision that any client knew when the query was sent
   */
  void answered(Bytes query, Reply reply, long since) {
    long last = world.oracle.revision();
    boolean isDeterministic = machine.application.isDeterministic();
    if (reply instanceof Reply.Done done) {
      Violation.unless(
          done.revision() >= since && done.revision() <= last,
          "query %s was answered at revision %d, not from %d to %d",
          query,
          done.revision(),
          since,
          last);
      Optional<Bytes> result = Optional.of(((OpResult.Answered) done.result()).value());
      if (isDeterministic && !answersAt(query, done.revision()).contains(result)) {
        throw differs(query, result, answersAt(query, done.revision()).get(0));
      }
    } else if (isDeterministic
        && LongStream.rangeClosed(since, last) // A refusal has no revision.
            .filter(revision -> versionAt(revision) > 0)
            .noneMatch(revision -> answersAt(query, revision).contains(Optional.empty()))) {
      throw differs(query, Optional.empty(), answersAt(query, last).get(0));
    }
  }

  private MachineDefect differs(Bytes query, Optional<Bytes> first, Optional<Bytes> again) {
    return new MachineDefect(
        "query %s of machine %s is not deterministic: %s%s"
            .formatted(
                Effect.shown(query.toString(), 0),
                machine.name(),
                Effect.contrast(
                    "the result",
                    first.map(Bytes::toString).orElse("a refusal"),
                    again.map(Bytes::toString).orElse("a refusal"),
                    "when it ran again on the same keys"),
                machine.releases.suspects()));
  }

  /**
   * Returns the query's result under each version of the code that a member may run. An empty
   * optional is a refusal.
   */
  private List<Optional<Bytes>> answersAt(Bytes query, long revision) {
    return machine.watchdog.call(
        "query " + query,
        () -> codeAt(revision).stream().map(code -> answer(code, query, revision)).toList());
  }

  private <C, R> Optional<Bytes> answer(Machine<C, R> code, Bytes query, long revision) {
    MachineType<C, R> type = code.type();
    try {
      C decoded = type.codec().decodeCommand(query.toArray(), type.commands());
      R result = code.query(decoded, new PastView(world.oracle, type, revision));
      return Optional.of(Bytes.wrap(type.codec().encode(result)));
    } catch (Exception e) {
      return Optional.empty();
    }
  }

  private List<Machine<?, ?>> codeAt(long revision) {
    return machine.releases.of(versionAt(revision));
  }
}
