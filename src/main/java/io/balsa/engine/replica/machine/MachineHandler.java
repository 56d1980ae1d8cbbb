package io.balsa.engine.replica.machine;

import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.ClusterVersion;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MachineEntry.Submission.Kind;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.cluster.ClusterDuties;
import io.balsa.engine.replica.cluster.Resend;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.replication.Proposals;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.Admission;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.IndexQuota;
import io.balsa.engine.replica.store.Proposer;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.replica.store.StateReader;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.engine.request.WriteKind;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.Entry;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Handles clients' commands, queries and administrative requests for the application's state
 * machines. It does not run application code itself, but hands each pending run to the threads that
 * do.
 *
 * <p>A machine becomes active once every member has installed it. Requests wait until then, for
 * example just after a cluster's first start. Requests and timers also wait while the cluster is
 * below {@link ClusterVersion#OUTCOMES}.
 */
public final class MachineHandler implements ReplicaPart {
  private static final WriteKind REMOVAL = new WriteKind(WriteKind.Type.DELETE, false, null, null);

  private final ReplicaState state;
  private final ClusterDuties cluster;
  private final AnswerBatches answers;
  private final SlowRequests slow;
  private final Admission admission;
  private final IndexQuota index;
  private final StateReader reader;
  private final Proposals proposals;
  private final RandomGenerator random;
  private final BooleanSupplier mayRun;
  private final MachineVersions versions;
  private final Resend abdication = new Resend();
  private final SortedMap<String, ServedMachine> served = new TreeMap<>();
  private final List<ClientRequest> awaitingActivation = new ArrayList<>();

  /**
   * Creates a handler without pending requests.
   *
   * @param proposals this member's queue of proposals
   * @param mayRun returns false while this member's state may be wrong, and once the member stops
   */
  public MachineHandler(
      ReplicaState state,
      ClusterDuties cluster,
      AnswerBatches answers,
      SlowRequests slow,
      Admission admission,
      IndexQuota index,
      StateReader reader,
      Proposals proposals,
      RandomGenerator random,
      BooleanSupplier mayRun) {
    this.state = state;
    this.cluster = cluster;
    this.answers = answers;
    this.slow = slow;
    this.admission = admission;
    this.index = index;
    this.reader = reader;
    this.proposals = proposals;
    this.random = random;
    this.mayRun = mayRun;
    this.versions = new MachineVersions(state);
  }

  private ServedMachine served(String machine) {
    ServedMachine found = served.get(machine);
    if (found == null) {
      Submissions submissions =
          new Submissions(
              state,
              served.size() + 1L,
              random,
              sequence -> new Proposer(state, sequence, slow, answers::answer));
      found =
          new ServedMachine(
              state,
              machine,
              answers,
              submissions,
              (lane, machineUsage) ->
                  new CommandPipeline(
                      state, machine, admission, proposals, random, lane, machineUsage, mayRun));
      served.put(machine, found);
    }
    return found;
  }

  private Set<String> active() {
    return state.machines().active().keySet();
  }

  /**
   * Returns the memory limit for the requests that wait for one machine. It applies both on a
   * client's member and on the leader.
   */
  private long waitingBytesMax() {
    return state.options().pendingBytesMax / Math.max(1, active().size());
  }

  // ---- Requests

  /**
   * Returns whether a write targets a machine that the applied state lacks. Writes that do not
   * concern machines return false.
   */
  public boolean targetsUnknownMachine(ClientRequest clientRequest) {
    if (clientRequest.request() instanceof Request.MachineRemove) {
      return !state.cluster().isVersioned();
    }
    return clientRequest.request() instanceof Request.OfMachines
        && isUnknown(machineOf(clientRequest));
  }

  private boolean isUnknown(String machine) {
    return !active().contains(machine) && !versions.isOffered(machine);
  }

  /**
   * Handles a {@link Request.OfMachines}. The caller must first wait for the read index if the
   * request is a query or a list, or if {@link #targetsUnknownMachine} is true.
   */
  public void take(ClientRequest clientRequest) {
    Refusal denied = reader.check(clientRequest.request(), clientRequest.by());
    Reply reply = denied != null ? new Reply.Refused(denied) : serve(clientRequest);
    if (reply != null) {
      answers.answer(clientRequest.caller(), reply);
    }
  }

  /** Returns null if the request is answered later. */
  private Reply serve(ClientRequest clientRequest) {
    return switch ((Request.OfMachines) clientRequest.request()) {
      case Request.MachineCommand command ->
          ifActive(
              clientRequest,
              () -> submit(clientRequest, Kind.COMMAND, command.command(), command.once()));
      case Request.MachineQuery query ->
          ifActive(
              clientRequest,
              () -> {
                served(query.machine()).queries().add(clientRequest);
                return null;
              });
      case Request.MachineUnpark unpark -> {
        Kind kind = unpark.retry() ? Kind.RETRY_TIMER : Kind.DROP_TIMER;
        yield ifActive(clientRequest, () -> submit(clientRequest, kind, unpark.timer(), null));
      }
      case Request.MachineRemove(String machine) ->
          state.cluster().isVersioned() ? remove(clientRequest, machine) : notFound(machine);
      case Request.MachineList _ -> list();
    };
  }

  /** Runs the action if the request's machine is active. Otherwise the request waits or fails. */
  private Reply ifActive(ClientRequest clientRequest, Supplier<Reply> action) {
    String machine = machineOf(clientRequest);
    if (isUnknown(machine)) {
      return notFound(machine);
    }
    if (!active().contains(machine) || !state.cluster().hasOutcomes() || state.clockMillis() == 0) {
      if (awaitingActivation.size() >= state.options().readsMax) {
        return inactive(machine);
      }
      awaitingActivation.add(clientRequest);
      return null;
    }
    return action.get();
  }

  private Reply submit(ClientRequest clientRequest, Kind kind, Bytes input, Once once) {
    String machine = machineOf(clientRequest);
    long millis =
        TimeUnit.NANOSECONDS.toMillis(
            Math.max(0, clientRequest.deadlineNanos() - state.nowNanos()));
    Submissions all = served(machine).submissions();
    Submissions.Sequence sequence = all.sequenceFor(clientRequest.caller().client(), once);
    MachineEntry submission =
        new MachineEntry.Submission(
            machine,
            kind,
            input,
            once,
            admission.inLog(clientRequest.by()),
            sequence.run(),
            millis);
    long bytesMax = waitingBytesMax() - (all.bytes() - sequence.proposals().bytes());
    return admission.propose(clientRequest, submission, kind(once), sequence.proposals(), bytesMax);
  }

  private Reply remove(ClientRequest clientRequest, String machine) {
    return admission.propose(
        clientRequest,
        new MachineEntry.Removal(machine),
        REMOVAL,
        proposals,
        state.options().pendingBytesMax);
  }

  private static WriteKind kind(Once once) {
    return new WriteKind(WriteKind.Type.COMMAND, false, once, null);
  }

  private static String machineOf(ClientRequest clientRequest) {
    return switch ((Request.OfMachines) clientRequest.request()) {
      case Request.MachineCommand command -> command.machine();
      case Request.MachineQuery query -> query.machine();
      case Request.MachineUnpark unpark -> unpark.machine();
      case Request.MachineRemove remove -> remove.machine();
      case Request.MachineList _ -> throw new InvariantException("a list names no machine");
    };
  }

  static Reply notFound(String machine) {
    return new Reply.Refused(Refusal.MACHINE_NOT_FOUND, "the cluster has no machine " + machine);
  }

  private Reply inactive(String machine) {
    if (!state.cluster().hasOutcomes()) {
      return new Reply.Refused(
          Refusal.MACHINE_INACTIVE,
          cluster.explainBelow(ClusterVersion.OUTCOMES, "machine " + machine));
    }
    List<String> members = versions.waitingFor(machine);
    return new Reply.Refused(
        Refusal.MACHINE_INACTIVE,
        Text.format(
            "machine %s becomes active when every member runs and has it installed%s",
            machine, members.isEmpty() ? "" : "; no report from " + String.join(", ", members)));
  }

  // ---- Submissions and outcomes

  /** Sends the queued commands to the leader. */
  public void send() {
    for (ServedMachine machine : served.values()) {
      machine.submissions().send();
    }
  }

  /** Handles the leader's refusal of commands; see {@link Proposer#refused}. */
  public void refused(ReplicaInput.Refused refused) {
    served.values().forEach(machine -> machine.submissions().refused(refused));
  }

  /**
   * Queues commands that a member has sent to this leader. Commands for an earlier term are
   * dropped, and their member learns from the log that they are lost.
   */
  public void submitted(ReplicaInput.Submitted submitted) {
    List<CommandQueue.Job> jobs = submitted.entries().stream().map(this::job).toList();
    CommandPipeline commandPipeline = served(jobs.get(0).submission().machine()).commandPipeline();
    if (commandPipeline != null && submitted.term() == state.view().term()) {
      commandPipeline.queue().add(jobs, waitingBytesMax());
    }
  }

  private CommandQueue.Job job(Entry entry) {
    try {
      Envelope envelope = Envelope.decode(entry.data());
      MachineEntry.Submission submission = (MachineEntry.Submission) envelope.payload();
      return new CommandQueue.Job(
          new MachineEntry.Ticket(envelope.origin(), submission.run(), envelope.number()),
          submission,
          state.nowNanos());
    } catch (MalformedException e) {
      throw new InvariantException("a member's command cannot be read: " + e.getMessage());
    }
  }

  /**
   * Handles a failed proposal of this member, if it proposed an outcome.
   *
   * @return whether the proposal was an outcome
   */
  public boolean outcomeFailed(Caller caller, Reply.Refused refused) {
    boolean isOutcome = caller.address().startsWith(InFlightOutcomes.ADDRESS);
    if (isOutcome) { // The pipeline still exists, because closing it withdraws its proposals.
      String machine = caller.address().substring(InFlightOutcomes.ADDRESS.length());
      served(machine).commandPipeline().failed(caller.number(), refused);
    }
    return isOutcome;
  }

  /**
   * Handles an outcome that has just been applied.
   *
   * @param result null if the outcome is void
   * @return the outcome's request if a client of this member waits for it, and otherwise null
   */
  public Proposals.Pending applied(MachineEntry.Outcome outcome, Result result) {
    ServedMachine machine = served(outcome.machine());
    if (machine.commandPipeline() != null && outcome.id().term() == state.view().term()) {
      machine.commandPipeline().applied(outcome.id().sequence(), result == null);
    }
    if (result == null) {
      return null;
    }
    machine.machineUsage().applied(outcome);
    return outcome.ticket() == null ? null : machine.submissions().applied(outcome.ticket());
  }

  /** Handles an applied entry other than an outcome, which the member {@code origin} proposed. */
  public void applied(long origin, MachineEntry entry, Result result) {
    versions.applied(origin, entry, result);
    if (entry instanceof MachineEntry.Abdication && canTakeOverFrom(origin)) {
      state.out().toRaft(new RaftInput.TransferLeader(state.self()));
    }
  }

  private boolean canTakeOverFrom(long leader) {
    RaftView view = state.view();
    return leader == view.leader()
        && !view.isLeader()
        && view.isVoter()
        && state.options().mayLead
        && state.isCaughtUp()
        && active().stream().allMatch(machine -> served(machine).canLead());
  }

  // ---- Runs

  /** Ends the runs that have returned, and begins the next. */
  public void step() {
    served.values().forEach(ServedMachine::step);
  }

  /** Returns a run that a thread should execute, or null. */
  public MachineRun takeRun() {
    for (ServedMachine machine : served.values()) {
      MachineRun taken = machine.takeRun();
      if (taken != null) {
        return taken;
      }
    }
    return state.machines().legacy().take(state.nowNanos());
  }

  /** Returns the next run for the thread that has just executed {@code done}, or null. */
  public MachineRun nextRun(MachineRun done) {
    return served(done.program().type().name()).nextRun(done);
  }

  // ---- Status

  /** Lists all machines that are installed or active. */
  public Reply.Machines list() {
    SortedSet<String> names = new TreeSet<>(state.options().machines.names());
    names.addAll(active());
    return new Reply.Machines(names.stream().map(this::describe).toList());
  }

  private Reply.Machine describe(String name) {
    return new Reply.Machine(
        name,
        versions.active(name),
        state.options().machines.versions(name),
        versions.waitingFor(name),
        active().contains(name)
            ? served(name).machineUsage().report(served(name).stuckThreads())
            : Reply.MachineUse.NONE);
  }

  /** Returns how many requests of this member's clients wait for an outcome. */
  public int pending() {
    return served.values().stream().mapToInt(each -> each.submissions().size()).sum();
  }

  /**
   * Returns the memory of this member's pending requests. On the leader, it includes the queued
   * commands of all members.
   */
  public long pendingBytes() {
    return served.values().stream().mapToLong(ServedMachine::pendingBytes).sum();
  }

  public List<Reply.Warning> warnings() {
    return Stream.of(
            state
                .machines()
                .legacy()
                .stuck()
                .map(
                    stuck ->
                        new Reply.Warning(
                            Reply.Warning.MACHINE_STUCK,
                            stuck.text(),
                            "command",
                            stuck.condition(),
                            List.of(stuck.machine()),
                            stuck.id()))
                .or(
                    () ->
                        warning(
                                Reply.Warning.MACHINE_STUCK,
                                "code of machine %s has passed its deadline and still runs",
                                ". If it never returns, restart this member",
                                name -> served(name).stuckThreads() > 0)
                            .map(warning -> warning.withKind("deadline"))),
            warningOfEach(
                Reply.Warning.MACHINE_MISSING,
                ServedMachine::missingCode,
                "install it with addMachine or the setting machines, or remove it"),
            warningOfEach(
                Reply.Warning.MACHINE_NEWER,
                ServedMachine::newerCode,
                "install both versions, or old and new code will alternate"
                    + " until every member has the new version"),
            warningOfEach(
                Reply.Warning.MACHINE_CLOCK_AHEAD,
                ServedMachine::timeAhead,
                "this clock is behind, or an earlier leader's was ahead"),
            warning(
                Reply.Warning.MACHINE_OVERLOADED,
                "machine %s has refused calls that it could not run in time",
                ": send fewer, or make them faster",
                name -> served(name).machineUsage().isOverloaded()),
            warning(
                Reply.Warning.TIMERS_PARKED,
                "machine %s has timers that failed",
                ": fix the cause and retry them; diagnose the cluster for the steps",
                name -> served(name).machineUsage().hasParkedTimers()))
        .flatMap(Optional::stream)
        .toList();
  }

  /**
   * Describes the machines that are in the same condition.
   *
   * @param format the condition, with a placeholder for the machines' names
   * @param ending the advice, with the punctuation that joins it to the condition
   */
  private Optional<Reply.Warning> warning(
      String name, String format, String ending, Predicate<String> applies) {
    List<String> machines = active().stream().filter(applies).toList();
    return warning(name, machines, Text.format(format, String.join(", ", machines)), ending);
  }

  private static Optional<Reply.Warning> warning(
      String name, List<String> machines, String condition, String ending) {
    return machines.isEmpty()
        ? Optional.empty()
        : Optional.of(new Reply.Warning(name, condition + ending, "", condition, machines, ""));
  }

  /** Joins the machines' individual descriptions of a condition into one warning. */
  private Optional<Reply.Warning> warningOfEach(
      String name, Function<ServedMachine, Optional<String>> condition, String advice) {
    Map<String, String> conditions = new LinkedHashMap<>();
    for (String machine : active()) {
      condition.apply(served(machine)).ifPresent(text -> conditions.put(machine, text));
    }
    return warning(
        name,
        List.copyOf(conditions.keySet()),
        String.join("; ", conditions.values()),
        ": " + advice);
  }

  // ---- Life cycle

  /** Proposes the reports and activations that are due. A leader must be known. */
  public void propose(Consumer<Envelope.Payload> own) {
    if (!state.cluster().hasOutcomes() || state.cluster().awaitsHistory()) {
      return;
    }
    versions.propose(own);
    for (String machine : state.view().isLeader() ? active() : Set.<String>of()) {
      if (!served(machine).canLead() && abdication.isDue(state)) {
        own.accept(new MachineEntry.Abdication(machine));
      }
    }
  }

  @Override
  public void tick() {
    if (active().isEmpty() && served.isEmpty() && awaitingActivation.isEmpty()) {
      return;
    }
    state.nextTick().soon(); // Timers and the time limits of application code need ticks.
    active().forEach(this::served); // A leader fires timers without any request.
    served.values().forEach(ServedMachine::tick);
    if (index.isHistoryFull()) {
      served.values().forEach(ServedMachine::releaseHistory);
    }
    state.machines().legacy().tick(state.nowNanos());
    List<ClientRequest> waiting = List.copyOf(awaitingActivation);
    awaitingActivation.clear();
    for (ClientRequest clientRequest : waiting) {
      if (clientRequest.isLate(state.nowNanos())) {
        answers.answer(clientRequest.caller(), inactive(machineOf(clientRequest)));
      } else {
        take(clientRequest);
      }
    }
  }

  @Override
  public boolean hasWork(boolean hasValues) {
    for (ServedMachine machine : served.values()) {
      if (machine.hasWork(hasValues)) {
        return true;
      }
    }
    return false;
  }

  @Override
  public long oldestRevision() {
    long oldest = ServedMachine.revision(state.machines().legacy().run());
    for (ServedMachine machine : served.values()) {
      oldest = Math.min(oldest, machine.oldestRevision());
    }
    return oldest;
  }

  @Override
  public void viewChanged(RaftView older) {
    served.values().forEach(machine -> machine.viewChanged(older));
  }

  @Override
  public void storeReplaced(Replacement why) {
    served.values().forEach(machine -> machine.storeReplaced(why));
  }

  @Override
  public void endAll(Reply.Refused refused) {
    awaitingActivation.forEach(clientRequest -> answers.answer(clientRequest.caller(), refused));
    awaitingActivation.clear();
    served.values().forEach(machine -> machine.endAll(refused));
  }
}
