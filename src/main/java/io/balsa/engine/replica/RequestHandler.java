package io.balsa.engine.replica;

import io.balsa.data.LeaderPriority;
import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.replica.cluster.HashChecks;
import io.balsa.engine.replica.machine.MachineDesk;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.replication.Client;
import io.balsa.engine.replica.replication.Membership;
import io.balsa.engine.replica.replication.Reads;
import io.balsa.engine.replica.replication.Transfers;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.status.SampleHistory;
import io.balsa.engine.replica.store.Admission;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.AnswerQueue;
import io.balsa.engine.replica.store.Backups;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.Hashes;
import io.balsa.engine.replica.store.LockWaits;
import io.balsa.engine.replica.store.RequestPolicy;
import io.balsa.engine.replica.store.RequestPolicy.Path;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.replica.store.StateReader;
import io.balsa.engine.replica.store.Tokens;
import io.balsa.engine.replica.store.WatchDesk;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.AuthQuery;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.raft.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Serves client requests. Depending on the request, it answers from this member's own state, waits
 * for a read index first, or makes a proposal.
 */
final class RequestHandler {
  static final String STOPPING = "the member is stopping";
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long TIMEOUT_MILLIS_MAX = 24L * 60 * 60 * 1000;
  private static final long WATCH_WAIT_MILLIS = 7_000; // Until its token is known.
  // The histories of two restores that are a second apart begin so far from each other.
  private static final long OTHER_HISTORY_REVISIONS = 1_000_000;

  private final ReplicaState state;
  private final AnswerBatches answers;
  private final SlowRequests slow;
  private final HashChecks checks;
  private final SampleHistory history;
  private final StateReader reader;
  private final Admission admission;
  private final Tokens tokens;
  private final WatchDesk watches;
  private final LockWaits lockWaits;
  private final MachineDesk machines;
  private final Supplier<Reply.MemberStatus> status;
  private final Hashes hashes;
  private final Backups backups;

  private final Reads<ClientRequest> reads;
  private final AnswerQueue unanswered;
  // They look at more than keys, and wait for the end of an entry that is applied in steps.
  private final List<ClientRequest> deferred = new ArrayList<>();
  private final Transfers transfers = new Transfers();

  RequestHandler(
      ReplicaState state,
      AnswerBatches answers,
      SlowRequests slow,
      HashChecks checks,
      SampleHistory history,
      StateReader reader,
      Admission admission,
      Tokens tokens,
      WatchDesk watches,
      LockWaits lockWaits,
      MachineDesk machines,
      Supplier<Reply.MemberStatus> status,
      Hashes hashes,
      Backups backups,
      Reads<ClientRequest> reads,
      AnswerQueue unanswered) {
    this.state = state;
    this.answers = answers;
    this.slow = slow;
    this.checks = checks;
    this.history = history;
    this.reader = reader;
    this.admission = admission;
    this.tokens = tokens;
    this.watches = watches;
    this.lockWaits = lockWaits;
    this.machines = machines;
    this.status = status;
    this.hashes = hashes;
    this.backups = backups;
    this.reads = reads;
    this.unanswered = unanswered;
  }

  /** Takes a call; refuses it if the member is stopping. */
  void take(ReplicaInput.Calls batch, Call call, boolean isStopping) {
    String address = batch.answerTo();
    Request request = call.request();
    if (request instanceof Request.WatchCredit credit) {
      watches.credit(address, credit);
    } else if (request instanceof Request.WatchProgress progress) {
      watches.progress(address, progress);
    } else if (request instanceof Request.WatchClose close) {
      reads.takeIf(read -> read.opens(address, close.watch()));
      watches.close(address, close.watch());
    } else {
      long wanted = wantedMillis(call);
      long timeoutMillis = Math.max(0, Math.min(wanted, TIMEOUT_MILLIS_MAX));
      long deadlineNanos = state.nowNanos() + timeoutMillis * NANOS_PER_MILLI;
      Caller caller = new Caller(new Client(address, call.client()), call.number());
      long sinceNanos = batch.sentNanos() == 0 ? state.nowNanos() : batch.sentNanos();
      ClientRequest asked =
          new ClientRequest(caller, request, call.by(), sinceNanos, deadlineNanos, call.trace(), 0);
      if (isStopping) {
        answers.refuse(asked, new Reply.Refused(Refusal.STOPPING, STOPPING));
      } else if (checks.divergedSince() != 0 && !RequestPolicy.of(request).isDiagnostic()) {
        answers.refuse(asked, diverged());
      } else if (asked.hasToken()) {
        identify(asked, false);
      } else {
        take(asked);
      }
    }
  }

  private static long wantedMillis(Call call) {
    if (call.request() instanceof Request.LockWait) {
      // Its usual end must arrive well before the caller takes this member for silent.
      return call.timeoutMillis() / 2;
    }
    return call.request() instanceof Request.WatchOpen ? WATCH_WAIT_MILLIS : call.timeoutMillis();
  }

  Reply.Refused diverged() {
    return new Reply.Refused(
        Refusal.DIVERGED,
        "this member's state differs from the majority's since index "
            + checks.divergedSince()
            + ": use another member, and run balsa doctor");
  }

  /**
   * Looks up the user of a token. The log may hold a token that this member has not applied yet.
   *
   * @param isUpToDate whether everything is applied that was committed when the request came
   */
  private void identify(ClientRequest asked, boolean isUpToDate) {
    Credentials by = tokens.find(asked.by().name(), state.auth(), state.nowNanos());
    if (by != null) {
      take(asked.by(by));
    } else if (!needsCredentials(asked.request())) {
      take(asked.by(Credentials.NOBODY));
    } else if (!isUpToDate) {
      waitForRead(asked);
    } else if (state.auth().isEnabled()) {
      answers.refuse(asked, new Reply.Refused(Refusal.TOKEN_INVALID));
    } else {
      take(asked.by(Credentials.NOBODY));
    }
  }

  /** Whether the user matters. Without a leader, a member still answers from its own state. */
  private boolean needsCredentials(Request request) {
    return RequestPolicy.of(request).path() == Path.LOCAL
        ? state.auth().isEnabled()
        : !(request instanceof Request.AuthLook look)
            || !(look.query() instanceof AuthQuery.Password);
  }

  private Refusal check(ClientRequest asked) {
    return RequestPolicy.of(asked.request()).check(state.auth(), asked.by());
  }

  private void take(ClientRequest asked) {
    if (asked.request() instanceof Request.WatchOpen watch) {
      // At a member that is behind, "from now on" would deliver old changes as new ones.
      boolean isTooEarly =
          watch.needsLeader() && watch.startRevision() == 0 && state.isCatchingUp();
      if (state.cluster().awaitsHistory() || isOfOtherHistory(watch) || isTooEarly) {
        waitForRead(asked);
      } else {
        open(asked, watch);
      }
    } else if (asked.request() instanceof Request.Read read) {
      read(asked, read.op(), read.serializable());
    } else if (asked.request() instanceof Request.LockWait wait) {
      waitForLock(asked, wait);
    } else {
      take(asked, RequestPolicy.of(asked.request()));
    }
  }

  private void take(ClientRequest asked, RequestPolicy policy) {
    Refusal refusal = policy.check(state.auth(), asked.by());
    Path path = policy.path();
    if (path == Path.LOCAL && refusal == null) {
      answerFromOwnState(asked);
    } else if (path == Path.LOCAL) {
      answers.answer(asked.caller(), new Reply.Refused(refusal));
    } else if (refusal == null
        && (path == Path.WRITE || (path == Path.ROOT_WRITE && !state.auth().isEnabled()))) {
      propose(asked);
    } else {
      waitForRead(asked); // Also if refused: the permission may have been committed meanwhile.
    }
  }

  private void answerFromOwnState(ClientRequest asked) {
    Caller caller = asked.caller();
    if (asked.request() instanceof Request.MemberList) {
      answers.answer(caller, reader.members(0));
    } else if (asked.request() instanceof Request.RootCheck) {
      answers.answer(caller, new Reply.Permitted());
    } else if (asked.request() instanceof Request.Status) {
      answers.answer(caller, new Reply.Status(status.get()));
    } else if (asked.request() instanceof Request.History) {
      answers.answer(caller, history.report(state.nowNanos()));
    } else if (asked.request() instanceof Request.Hash hash) {
      hashes.begin(caller, state.store(), hash.revision());
    } else if (asked.request() instanceof Request.BackupClose close) {
      answers.answer(caller, backups.close(caller.address(), close.backup()));
    } else if (asked.request() instanceof Request.AnswerClose close) {
      answers.answer(caller, unanswered.close(caller.address(), close.answer()));
    } else {
      serve(asked);
    }
  }

  private void open(ClientRequest asked, Request.WatchOpen watch) {
    String address = asked.caller().address();
    Refusal refusal = state.machine().access().checkWatch(asked.by(), watch.keys());
    long revision = state.store().revision();
    if (refusal != null) {
      watches.refuse(address, watch.watch(), refusal);
    } else if (isOfOtherHistory(watch)) {
      String reason =
          "revision "
              + watch.startRevision()
              + " belongs to another restore of this cluster, which is at "
              + revision
              + ": read the keys again";
      answers.event(address, new WatchEvent.Ended(watch.watch(), reason, Refusal.FUTURE_REVISION));
    } else {
      watches.open(address, watch, asked.by(), state.nowNanos(), revision);
    }
  }

  /**
   * The revisions of an earlier restore count as compacted; those of a later one would never come.
   */
  private boolean isOfOtherHistory(Request.WatchOpen watch) {
    return state.cluster().isRestored()
        && watch.startRevision() - state.store().revision() > OTHER_HISTORY_REVISIONS;
  }

  private void waitForLock(ClientRequest asked, Request.LockWait wait) {
    Refusal denied = reader.check(wait, asked.by());
    if (denied == null) {
      lockWaits.add(asked, wait);
    } else {
      answers.answer(asked.caller(), new Reply.Refused(denied));
    }
  }

  private void propose(ClientRequest asked) {
    if (asked.request() instanceof Request.OfMachines) {
      machines.take(asked);
      return;
    }
    Reply refusal = admission.propose(asked);
    if (refusal != null) {
      answers.answer(asked.caller(), refusal);
    }
  }

  private void read(ClientRequest asked, Op op, boolean serializable) {
    Optional<Ops.Violation> violation = Ops.check(op, state.options().txnOpsMax);
    if (violation.isPresent()) {
      answers.answer(asked.caller(), Admission.refused(violation.get()));
    } else if (!Ops.isReadOnly(op)) {
      answers.answer(asked.caller(), new Reply.Refused(Refusal.INVALID, "a read must not write"));
    } else if (serializable) {
      serve(asked);
    } else {
      waitForRead(asked);
    }
  }

  private void waitForRead(ClientRequest asked) {
    if (reads.size() >= state.options().readsMax) {
      String detail = Text.format("%d reads are waiting, which is the limit", reads.size());
      answers.refuse(asked, new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    } else {
      reads.add(asked);
    }
  }

  /** Serves the requests whose read index is applied. */
  void serveReads() {
    if (!deferred.isEmpty() && !state.store().isChanging()) {
      takeDeferred(any -> true).forEach(this::serve);
    }
    if (state.cluster().awaitsHistory()) {
      return;
    }
    for (ClientRequest asked : reads.takeReady(state.applied().index())) {
      if (asked.hasToken()) {
        identify(asked, true);
      } else if (asked.request() instanceof Request.WatchOpen watch) {
        open(asked, watch);
      } else if (RequestPolicy.of(asked.request()).path() == Path.READ) {
        serve(asked);
      } else {
        change(asked);
      }
    }
  }

  /** Begins a change that had to wait until this member was up to date. */
  private void change(ClientRequest asked) {
    Refusal refusal = check(asked);
    Reply reply;
    if (refusal != null) {
      reply = new Reply.Refused(refusal);
    } else if (asked.request() instanceof Request.TransferLeader transfer) {
      reply = transfer(asked, transfer.member());
    } else {
      propose(asked);
      return;
    }
    if (reply != null) {
      answers.answer(asked.caller(), reply);
    }
  }

  private void serve(ClientRequest asked) {
    Request request = asked.request();
    String address = asked.caller().address();
    if (request instanceof Request.OfMachines) {
      machines.take(asked);
    } else if (request instanceof Request.AnswerNext part) {
      unanswered.next(asked, part);
    } else if (request instanceof Request.BackupNext part) {
      unanswered.add(asked, backups.next(address, part.backup()));
    } else if (unanswered.size() + deferred.size() >= state.options().readsMax) {
      String detail =
          Text.format(
              "%d reads are waiting for the disk, which is the limit", state.options().readsMax);
      answers.answer(asked.caller(), new Reply.Refused(Refusal.TOO_MANY_REQUESTS, detail));
    } else if (request instanceof Request.Read read) {
      readKeys(asked, read);
    } else if (state.store().isChanging()
        && (request instanceof Request.BackupOpen
            || (request instanceof Request.LeaseGet get && get.keys()))) {
      deferred.add(asked);
    } else if (request instanceof Request.BackupOpen) {
      Reply refusal = backups.open(address, state.machine(), state.nowNanos());
      if (refusal == null) {
        unanswered.add(asked, backups.next(address, backups.newest()));
      } else {
        answers.answer(asked.caller(), refusal);
      }
    } else {
      state.counts().readsServed++;
      slow.read(asked, state.nowNanos());
      answers.answer(asked.caller(), reader.read(request, asked.by()));
    }
  }

  private void readKeys(ClientRequest asked, Request.Read read) {
    state.counts().readsServed++;
    Refusal denied = reader.check(read, asked.by());
    if (denied == null) {
      unanswered.add(asked, reader.begin(read));
    } else {
      answers.answer(asked.caller(), new Reply.Refused(denied));
    }
  }

  private List<ClientRequest> takeDeferred(Predicate<ClientRequest> condition) {
    List<ClientRequest> taken = deferred.stream().filter(condition).toList();
    deferred.removeIf(condition);
    return taken;
  }

  // ---- Leadership

  /** Asks the leader to hand over; returns null, or the answer if there is nothing to wait for. */
  private Reply transfer(ClientRequest asked, String named) {
    Membership membership = state.membership();
    long self = state.self();
    long leader = state.view().leader();
    long target = Message.NOBODY;
    if (!named.isEmpty()) {
      MemberInfo member = membership.find(named);
      if (member == null) {
        return Admission.noMember(named);
      }
      target = member.id();
      if (!membership.isVoter(target)) {
        return new Reply.Refused(Refusal.CONFLICT, named + " is a learner: it cannot lead");
      }
      if (target != leader && state.view().priority(target) == LeaderPriority.NEVER) {
        return new Reply.Refused(
            Refusal.CONFLICT, named + " has leader priority 0: it must not lead");
      }
    } else if (membership.confState().voters().size() == 1) {
      return new Reply.Refused(Refusal.CONFLICT, "there is no other voter");
    } else if (!state.view().isLeader() && membership.isVoter(self)) {
      target = self; // Only the leader knows whose log is longest; this member at least is alive.
    }
    if (target != Message.NOBODY && target == leader) {
      return reader.members(leader);
    }
    if (transfers.isFull()) {
      return new Reply.Refused(
          Refusal.TOO_MANY_REQUESTS, "a leadership transfer is already in progress");
    }
    transfers.add(asked.caller(), asked.deadlineNanos(), target, leader);
    return null;
  }

  List<Long> transfersToAsk(long term) {
    return transfers.toAsk(term);
  }

  void leaderChanged(long leader) {
    for (Transfers.Transfer done : transfers.takeIf(each -> each.isFulfilled(leader))) {
      answers.answer(done.caller(), reader.members(leader));
    }
  }

  // ---- Time

  void tick(String noLeader) {
    long now = state.nowNanos();
    reads.tick();
    tokens.tick(now);
    Reply.Refused refused = new Reply.Refused(Refusal.NO_LEADER, noLeader);
    for (ClientRequest late : reads.takeIf(read -> read.isLate(now))) {
      slow.timedOut(late, now);
      answers.refuse(late, refused);
    }
    Reply notApplied = new Reply.Refused(Refusal.TIMEOUT, "a large write was not applied in time");
    for (ClientRequest late : takeDeferred(read -> read.isLate(now))) {
      slow.timedOut(late, now);
      answers.answer(late.caller(), notApplied);
    }
    for (Transfers.Transfer late : transfers.takeIf(each -> each.isLate(now))) {
      Reply unknown = new Reply.Refused(Refusal.TIMEOUT, true, "the leadership transfer timed out");
      answers.answer(late.caller(), late.isAsked() ? unknown : refused);
    }
    backups.tick(now);
    unanswered.tick();
  }

  /** Ends everything that waits or is open, because the member serves no more. */
  void endAll(Reply.Refused refused) {
    takeDeferred(any -> true).forEach(read -> answers.answer(read.caller(), refused));
    reads.takeIf(read -> true).forEach(read -> answers.refuse(read, refused));
    for (Transfers.Transfer transfer : transfers.takeIf(each -> true)) {
      answers.answer(
          transfer.caller(),
          new Reply.Refused(refused.refusal(), transfer.isAsked(), refused.detail()));
    }
    watches.endAll(refused.detail());
    lockWaits.endAll(refused);
    endReaders(refused);
  }

  /** Ends all that is in the middle of reading the store. */
  void endReaders(Reply.Refused refused) {
    hashes.endAll(refused);
    unanswered.endAll(refused);
    backups.closeAll();
  }
}
