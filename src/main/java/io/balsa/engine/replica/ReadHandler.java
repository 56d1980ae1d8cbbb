package io.balsa.engine.replica;

import io.balsa.data.Refusal;
import io.balsa.data.Text;
import io.balsa.engine.replica.cluster.HashChecks;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.replica.state.ReplicaState;
import io.balsa.engine.replica.store.AnswerBatches;
import io.balsa.engine.replica.store.AnswerQueue;
import io.balsa.engine.replica.store.AnswerWork;
import io.balsa.engine.replica.store.Backups;
import io.balsa.engine.replica.store.ClientRequest;
import io.balsa.engine.replica.store.SlowRequests;
import io.balsa.engine.replica.store.StateReader;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Starts clients' reads and backups of this member's state, and refuses them when too many are
 * waiting.
 *
 * <p>A large log entry is applied in several steps. Reads of keys continue meanwhile, but backups
 * and reads of a lease's keys wait for the last step. A backup also waits, for a limited time,
 * until the members have compared their state hashes, so that it does not copy diverged data.
 */
final class ReadHandler implements ReplicaPart {
  private final ReplicaState state;
  private final AnswerBatches answers;
  private final SlowRequests slow;
  private final StateReader reader;
  private final AnswerQueue unanswered;
  private final Backups backups;
  private final HashChecks checks;
  private final List<ClientRequest> deferred = new ArrayList<>();
  private final List<Unchecked> unchecked = new ArrayList<>(); // Bounded by the open backups.

  /** A backup that waits for the hash check of the state at its index. */
  private record Unchecked(
      ClientRequest clientRequest, AnswerWork first, long index, long untilNanos) {}

  ReadHandler(
      ReplicaState state,
      AnswerBatches answers,
      SlowRequests slow,
      StateReader reader,
      AnswerQueue unanswered,
      Backups backups,
      HashChecks checks) {
    this.state = state;
    this.answers = answers;
    this.slow = slow;
    this.reader = reader;
    this.unanswered = unanswered;
    this.backups = backups;
    this.checks = checks;
  }

  /**
   * Checks and counts a read that the caller serves at once. Returns a refusal, or null if it may.
   */
  Reply admit(ClientRequest clientRequest) {
    if (isFull()) {
      return tooMany();
    }
    state.counts().readsServed++;
    slow.read(clientRequest, state.nowNanos());
    Refusal denied = reader.check(clientRequest.request(), clientRequest.by());
    return denied == null ? null : new Reply.Refused(denied);
  }

  /** Begins to read keys. Returns null, or a refusal. */
  Reply readKeys(ClientRequest clientRequest, Request.Read read) {
    if (isFull()) {
      return tooMany();
    }
    state.counts().readsServed++;
    Refusal denied = reader.check(read, clientRequest.by());
    if (denied != null) {
      return new Reply.Refused(denied);
    }
    unanswered.add(clientRequest, reader.begin(read));
    return null;
  }

  /** Begins or defers a backup. Returns null, or a refusal. */
  Reply openBackup(ClientRequest clientRequest, boolean withHistory) {
    if (isFull()) {
      return tooMany();
    }
    if (defer(clientRequest)) {
      return null;
    }
    String address = clientRequest.caller().address();
    Reply refusal = backups.open(address, state.machine(), withHistory, state.nowNanos());
    if (refusal == null) {
      long now = state.nowNanos();
      long waitNanos =
          Math.min(HashChecks.VERDICT_NANOS_MAX, (clientRequest.deadlineNanos() - now) / 2);
      AnswerWork first = backups.next(address, backups.newest());
      Unchecked backup =
          new Unchecked(clientRequest, first, state.applied().index(), now + waitNanos);
      if (!tryBegin(backup)) {
        unchecked.add(backup);
        checks.urge();
      }
    }
    return refusal;
  }

  /**
   * Begins the backup unless it should still wait for the hash check, and returns whether it did.
   * Without a majority the check cannot finish, and that is when a backup is needed most. Nor can
   * it finish for the shutdown backup of a stopping member, which has left consensus.
   */
  private boolean tryBegin(Unchecked backup) {
    boolean mayBegin =
        checks.isTrusted(backup.index())
            || !state.knowsLeader()
            || state.isLeaving()
            || state.nowNanos() - backup.untilNanos() >= 0;
    if (mayBegin) {
      unanswered.add(backup.clientRequest(), backup.first());
    }
    return mayBegin;
  }

  /** Begins to read a list. Returns null, or a refusal. */
  Reply readList(ClientRequest clientRequest, LongSupplier heapBytes, Supplier<Reply> list) {
    if (isFull()) {
      return tooMany();
    }
    state.counts().readsServed++;
    unanswered.add(clientRequest, reader.beginList(clientRequest, heapBytes, list));
    return null;
  }

  /** Defers a read if an entry is partly applied and the queue has room. Returns whether it did. */
  boolean defer(ClientRequest clientRequest) {
    return state.store().isChanging() && !isFull() && deferred.add(clientRequest);
  }

  /**
   * Removes and returns the deferred reads once the entry is applied, for the caller to route
   * again.
   */
  List<ClientRequest> takeReady() {
    return deferred.isEmpty() || state.store().isChanging() ? List.of() : takeDeferred(any -> true);
  }

  private boolean isFull() {
    return unanswered.size() + deferred.size() >= state.options().readsMax;
  }

  private Reply tooMany() {
    return new Reply.Refused(
        Refusal.TOO_MANY_REQUESTS,
        Text.format(
            "%d reads are waiting for the disk, which is the limit", state.options().readsMax));
  }

  private List<ClientRequest> takeDeferred(Predicate<ClientRequest> condition) {
    List<ClientRequest> taken = deferred.stream().filter(condition).toList();
    deferred.removeIf(condition);
    return taken;
  }

  @Override
  public void tick() {
    if (unchecked.isEmpty() && deferred.isEmpty()) {
      return;
    }
    state.nextTick().soon();
    unchecked.removeIf(this::tryBegin);
    long now = state.nowNanos();
    Reply notApplied = new Reply.Refused(Refusal.TIMEOUT, "a large write was not applied in time");
    for (ClientRequest late : takeDeferred(read -> read.isLate(now))) {
      slow.timedOut(late, now);
      answers.answer(late.caller(), notApplied);
    }
  }

  @Override
  public void endAll(Reply.Refused refused) {
    takeDeferred(any -> true).forEach(read -> answers.answer(read.caller(), refused));
    unchecked.forEach(backup -> answers.answer(backup.clientRequest().caller(), refused));
    unchecked.clear();
  }
}
