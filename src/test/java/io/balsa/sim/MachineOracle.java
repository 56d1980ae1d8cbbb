package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.state.Machines;
import io.balsa.engine.request.Reply;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.View;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The part of the {@link Oracle} that knows what each command did when it ran first. Every other
 * run of it must do the same; no command or timer takes effect twice; the invariants hold after
 * each; a query is answered from a revision that was current while it was under way.
 */
final class MachineOracle {
  private static final int RECENT_MAX = 8;

  private final Simulation world;
  private final SimMachine machine;
  private final MachineKeys keys;
  private final Map<Long, Effect> effects = new HashMap<>(); // By index.
  private final Map<Once, Reply> replies = new HashMap<>();
  private final Set<KeyValue> fired = new HashSet<>(); // The keys of timers, as they were set.
  private final Deque<String> recent = new ArrayDeque<>();
  private long accepted;

  MachineOracle(Simulation world, SimMachine machine) {
    this.world = world;
    this.machine = machine;
    this.keys = new MachineKeys(machine.name());
  }

  /** Of the entry at an index; null if it ran no code. */
  Effect effectAt(long index) {
    return effects.get(index);
  }

  /** The one answer to a command; null if it has not run. */
  Reply replyTo(Once once) {
    return replies.get(once);
  }

  /** How many commands after the set-up the machine has not refused. */
  long accepted() {
    return accepted;
  }

  boolean isSetUp() {
    int commands = machine.application.setUp().size();
    return commands == 0 || replies.containsKey(new Once(SimMachine.FIRST_SESSION, commands));
  }

  /** A line break and the last commands. */
  String recent() {
    return "\nthe last commands, oldest first:\n  " + String.join("\n  ", recent);
  }

  /** The active version at a revision; 0 for none. */
  int versionAt(long revision) {
    return world.oracle.itemsAt(keys.versions(), revision).stream()
        .mapToInt(item -> keys.versionOf(item.key()))
        .sum();
  }

  // ---- Commands

  /** Runs a command twice, as a member does whose values are on disk: state in a field shows. */
  void execute(MachineRun run) {
    machine.watchdog.execute(run, this);
    Effect first = Effect.of(run);
    machine.watchdog.execute(run, this);
    compare(first, run, "when it ran again");
  }

  /**
   * The oracle has applied an entry.
   *
   * @param before the revision before it
   */
  void applied(MachineEntry entry, Machines.Applied applied, long before) {
    MachineRun run = applied.run();
    if (run == null) {
      if (entry instanceof MachineEntry.Call && applied.result() instanceof Result.Written) {
        world.coverage.count(Rare.COMMAND_REPEATED);
      } else if (entry instanceof MachineEntry.Activation && versionAt(before) > 0) {
        world.coverage.count(Rare.MACHINE_UPGRADED);
      }
      return;
    }
    Effect effect = Effect.of(run);
    effects.put(world.oracle.lastIndex(), effect);
    recent.add(run + ": " + Effect.shown(effect.result(), 0));
    if (recent.size() > RECENT_MAX) {
      recent.remove();
    }
    screen(run);
    if (!(applied.result() instanceof Result.Written written)) {
      return; // A timer without room for its writes stays due.
    }
    if (entry instanceof MachineEntry.Call call) {
      boolean wasSetUp = isSetUp();
      Reply reply = Reply.of(written.revision(), written.result());
      Violation.unless(replies.put(call.once(), reply) == null, "%s took effect twice", run);
      if (!wasSetUp && effect.isRefused()) {
        throw new MachineDefect("the set-up failed: " + run + " was refused: " + effect.answer());
      }
      accepted += wasSetUp && reply instanceof Reply.Done ? 1 : 0;
    } else {
      fired((MachineEntry.Timer) entry, run, before);
    }
    if (isSetUp()) {
      machine.application.invariants().forEach((name, holds) -> check(name, holds, run));
    }
  }

  private void fired(MachineEntry.Timer timer, MachineRun run, long before) {
    world.coverage.count(Rare.TIMER_FIRED);
    KeyValue due = world.oracle.itemAt(timer.due(), before);
    Violation.unless(due != null && fired.add(due), "%s fired twice, or was cancelled", run);
    Violation.unless(keys.dueBy(timer.stamp().millis()).contains(due.key()), "%s is early", run);
  }

  private void check(String invariant, Predicate<View> holds, MachineRun run) {
    long revision = world.oracle.revision();
    View view = new PastView(world.oracle, codeAt(revision).type(), revision);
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
        what + " is broken after " + run + (thrown == null ? "" : ": " + thrown) + recent(),
        thrown);
  }

  /** Fails for the refusals that no application intends. */
  void screen(MachineRun run) {
    MachineRun.Outcome outcome = run.outcome();
    if (outcome.answer().refusal() == Refusal.COMMAND_LIMIT) {
      throw new MachineDefect(run + " exceeds a limit: " + outcome.answer().value());
    }
    Throwable thrown = outcome.thrown();
    if (thrown != null && !MachineRun.isDeliberate(thrown)) {
      throw new MachineDefect(run + " threw " + thrown + recent(), thrown);
    }
  }

  /** A member has run the command of its next entry to the end. */
  void commandRan(SimMember member, MachineRun run) {
    Effect first = effects.get(member.replica().appliedIndex() + 1);
    Violation.unless(first != null, "member %x runs %s, which must not run", member.id, run);
    compare(first, run, "on member " + member.self.name());
  }

  private void compare(Effect first, MachineRun run, String where) {
    Optional<String> difference = first.difference(Effect.of(run), where);
    if (difference.isPresent()) {
      throw new MachineDefect(
          run + " is not deterministic: " + difference.get() + machine.releases.suspects(),
          run.outcome().thrown());
    }
  }

  // ---- Queries

  /**
   * A member has answered a query, or its machine has refused it.
   *
   * @param since the newest revision that any client knew when it was sent
   */
  void answered(Bytes query, Reply reply, long since) {
    long last = world.oracle.revision();
    if (reply instanceof Reply.Done done) {
      Violation.unless(
          done.revision() >= since && done.revision() <= last,
          "query %s was answered at revision %d, not from %d to %d",
          query,
          done.revision(),
          since,
          last);
      Optional<Bytes> result = Optional.of(((OpResult.Answered) done.result()).value());
      if (!result.equals(answerAt(query, done.revision()))) {
        throw differs(query, result, answerAt(query, done.revision()));
      }
    } else if (LongStream.rangeClosed(since, last) // A refusal has no revision.
        .filter(revision -> versionAt(revision) > 0)
        .allMatch(revision -> answerAt(query, revision).isPresent())) {
      throw differs(query, Optional.empty(), answerAt(query, last));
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

  /** Empty for a refusal. */
  private Optional<Bytes> answerAt(Bytes query, long revision) {
    return machine.watchdog.call("query " + query, () -> answer(codeAt(revision), query, revision));
  }

  private <C, R> Optional<Bytes> answer(Machine<C, R> code, Bytes query, long revision) {
    MachineType<C, R> type = code.type();
    try {
      C decoded = type.codec().decode(query.toArray(), type.commands());
      R result = code.query(decoded, new PastView(world.oracle, type, revision));
      return Optional.of(Bytes.wrap(type.codec().encode(result)));
    } catch (Exception e) {
      return Optional.empty();
    }
  }

  private Machine<?, ?> codeAt(long revision) {
    return machine.releases.of(versionAt(revision));
  }
}
