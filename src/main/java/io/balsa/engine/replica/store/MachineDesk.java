package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.machine.Lane;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.cluster.MachineVersions;
import io.balsa.engine.replica.state.ClusterState;
import io.balsa.engine.replica.state.Machines;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests about machines, and hands out the runs of their code. A request for a machine
 * that is installed but not active waits, as just after the first start of a cluster.
 */
public final class MachineDesk {
  private static final Logger LOG = LoggerFactory.getLogger(MachineDesk.class);
  private static final long LOG_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ReplicaState state;
  private final AnswerBatches answers;
  private final Admission admission;
  private final StateReader reader;
  private final MachineVersions versions;
  private final Stamps stamps;
  private final MachineTimers timers;
  private final MachineQueries queries;
  private final Suspects suspects = new Suspects();
  private final Lane commandLane = new Lane();
  private final Lane queryLane = new Lane();
  private final List<ClientRequest> early = new ArrayList<>();
  private long loggedNanos;

  public MachineDesk(
      ReplicaState state,
      AnswerBatches answers,
      Admission admission,
      StateReader reader,
      IndexQuota index,
      RandomGenerator random) {
    this.state = state;
    this.answers = answers;
    this.admission = admission;
    this.reader = reader;
    this.versions = new MachineVersions(state);
    this.stamps = new Stamps(state, index, random);
    this.timers = new MachineTimers(state, stamps);
    this.queries = new MachineQueries(state, answers, this::logBug);
    this.loggedNanos = state.nowNanos() - LOG_PERIOD_NANOS;
  }

  // ---- Requests

  /** Takes a {@link Request.OfMachines}. The read index of a query or a list must be applied. */
  public void take(ClientRequest asked) {
    Request request = asked.request();
    Refusal denied = reader.check(request, asked.by());
    Reply reply;
    if (denied != null) {
      reply = new Reply.Refused(denied);
    } else if (request instanceof Request.MachineRemove remove) {
      reply =
          state.cluster().isVersioned()
              ? admission.removal(asked, remove.machine())
              : notFound(remove.machine());
    } else {
      reply = request instanceof Request.MachineList ? versions.list() : call(asked);
    }
    if (reply != null) {
      answers.answer(asked.caller(), reply);
    }
  }

  /** Returns null if the command or query is answered later. */
  private Reply call(ClientRequest asked) {
    String machine = machineOf(asked);
    boolean isActive = state.machines().active().containsKey(machine);
    if (!isActive && !versions.isOffered(machine)) {
      return notFound(machine);
    }
    if (!isActive || state.clockMillis() == 0) {
      if (early.size() >= state.options().readsMax) {
        return inactive(machine);
      }
      early.add(asked);
    } else if (asked.request() instanceof Request.MachineCommand command) {
      return admission.command(asked, command, stamps);
    } else {
      queries.add(asked);
    }
    return null;
  }

  private static String machineOf(ClientRequest asked) {
    return asked.request() instanceof Request.MachineCommand command
        ? command.machine()
        : ((Request.MachineQuery) asked.request()).machine();
  }

  static Reply notFound(String machine) {
    return new Reply.Refused(Refusal.MACHINE_NOT_FOUND, "the cluster has no machine " + machine);
  }

  private Reply inactive(String machine) {
    List<String> members = versions.waitingFor(machine);
    return new Reply.Refused(
        Refusal.MACHINE_INACTIVE,
        Text.format(
            "machine %s becomes active when every member runs and has it installed%s",
            machine, members.isEmpty() ? "" : "; no report from " + String.join(", ", members)));
  }

  /** Ends all that waits, because the member serves no more. */
  public void endAll(Reply.Refused refused) {
    early.forEach(asked -> answers.answer(asked.caller(), refused));
    early.clear();
    queries.refuseIf(any -> true, refused);
  }

  // ---- Entries

  /** An entry that {@code origin} proposed was applied just now. */
  public void applied(long origin, MachineEntry entry, Machines.Applied applied) {
    versions.applied(origin, entry, applied.result());
    if (applied.run() == null) {
      return;
    }
    stamps.written(applied.run().outcome().writes());
    suspects.ran(entry.machine(), state.applied().index(), applied.run().outcome());
    if (state.isCatchingUp()) {
      return; // An earlier process has logged it.
    }
    logBug(applied.run());
    boolean isOwnTimer = origin == state.self() && entry instanceof MachineEntry.Timer;
    String refusal = isOwnTimer ? refusalOf(applied.result()) : null;
    if (refusal != null && mayLog()) { // No caller sees it.
      LOG.warn("{} was refused: {}", applied.run(), refusal);
    }
  }

  private static String refusalOf(Result result) {
    if (result instanceof Result.Written written) {
      return Reply.of(written.revision(), written.result()) instanceof Reply.Refused refused
          ? refused.detail()
          : null;
    }
    return ((Result.Refused) result).detail();
  }

  private void logBug(MachineRun run) {
    Throwable thrown = run.outcome().thrown();
    if (thrown != null && !MachineRun.isDeliberate(thrown) && mayLog()) {
      LOG.warn("{} was refused by an unexpected exception", run, thrown);
    }
  }

  private boolean mayLog() {
    boolean isDue = state.nowNanos() - loggedNanos >= LOG_PERIOD_NANOS;
    loggedNanos = isDue ? state.nowNanos() : loggedNanos;
    return isDue;
  }

  /** The members have compared their hashes. */
  public void judged(Reply.Agreement agreement) {
    boolean differs = agreement.undecided() || agreement.divergedIndex(state.self()) != 0;
    suspects.judged(differs, agreement.agreedIndex());
  }

  /** Empty, or the machines that may be the cause of differing hashes. */
  public Optional<String> suspects() {
    return suspects.verdict();
  }

  // ---- Runs

  /** The command that the next entry waits for, if its thread is free; else null. */
  public MachineRun takeCommand() {
    return commandLane.take(state.machines().run(), state.nowNanos());
  }

  /** The same for the next query. */
  public MachineRun takeQuery() {
    return queryLane.take(queries.run(), state.nowNanos());
  }

  /** Goes on with the queries. */
  public void step() {
    queries.step();
  }

  /** Whether a query needs a value that was missing. */
  public boolean isLoading() {
    return queries.isLoading();
  }

  /** The oldest revision that a run reads; {@code Long.MAX_VALUE} for none. */
  public long oldestRevision() {
    MachineRun command = state.machines().run();
    return Math.min(
        command == null ? Long.MAX_VALUE : command.revision(),
        queries.run() == null ? Long.MAX_VALUE : queries.run().revision());
  }

  /** Another store has replaced this member's. */
  public void restart() {
    queries.restart();
  }

  /** Empty, or the command that holds up all writes. */
  public Optional<String> stuckCommand() {
    return commandLane.overdue(state.nowNanos());
  }

  /** Empty, or the query that holds up all queries. */
  public Optional<String> stuckQuery() {
    return queryLane.overdue(state.nowNanos());
  }

  // ---- Time

  public void tick() {
    long now = state.nowNanos();
    commandLane.tick(now);
    queryLane.tick(now);
    queries.refuseIf(
        query -> query.isLate(now),
        new Reply.Refused(Refusal.TIMEOUT, "the machine did not answer the query in time"));
    List<ClientRequest> waiting = List.copyOf(early);
    early.clear();
    for (ClientRequest asked : waiting) {
      if (asked.isLate(now)) {
        answers.answer(asked.caller(), inactive(machineOf(asked)));
      } else {
        take(asked);
      }
    }
  }

  /** Proposes the reports, activations and timers that are due. A leader must be known. */
  public void propose(Consumer<Envelope.Payload> proposals) {
    ClusterState cluster = state.cluster();
    if (cluster.isVersioned() && !cluster.awaitsHistory() && stuckCommand().isEmpty()) {
      versions.propose(proposals);
      timers.propose(proposals);
    }
  }
}
