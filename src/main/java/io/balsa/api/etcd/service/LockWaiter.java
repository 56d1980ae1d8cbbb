package io.balsa.api.etcd.service;

import io.balsa.api.etcd.transport.Errors;
import io.balsa.api.etcd.transport.StatusException;
import io.balsa.api.etcd.transport.UnaryCall;
import io.balsa.data.Bytes;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.port.EventLoopState;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A call that waits for a lock or for leadership. As in etcd, the queue is a set of keys {@code
 * name/lease}, each attached to its lease, and the key with the lowest create revision is in front.
 * The replica holds the waiter as a {@link Request.LockWait}.
 *
 * <pre>
 *   NEW      the key is being claimed          -> QUEUED, FRONT
 *   QUEUED   the key exists                    -> WAITING, FRONT
 *   WAITING  others are in front, the call counts as a watch  -> FRONT
 *   FRONT    the key is in front, the call is answered
 * </pre>
 *
 * <p>A call that ends before it is answered deletes its key. But all calls on one lease share that
 * key, and the deletion may be applied after the next call has begun, at any member. So:
 *
 * <ul>
 *   <li>A call claims the key by writing it, and deletes it only if that write is still the last.
 *   <li>A claim requires the mod revision that the call saw while it was open. A delayed claim of
 *       an ended call therefore cannot replace the claim of a later call.
 *   <li>A key in front that was written twice is never deleted: another call may hold the lock.
 * </ul>
 */
final class LockWaiter {
  /** In the request, the prefix, the end of its range, the key and its copy in a result. */
  static final long NAME_COPIES = 5;

  private static final long OWN_LEASE_SECONDS = 60;
  private static final long WAIT_MILLIS = 120_000; // Then it is asked again.
  private static final long NO_TIMER = -1;

  private enum State {
    NEW,
    QUEUED,
    WAITING,
    FRONT
  }

  private final UnaryCall call;
  private final Bytes prefix;
  private final Bytes key;
  private final Bytes value; // Null for a lock, which keeps the value of an existing key.
  private final long lease;
  private final StatusException lost; // The error if the key is deleted while the call waits.
  private State state = State.NEW;
  private long created; // The key's create revision.
  private long claimed; // The revision at which this call wrote the key.
  private long enteredRevision;
  private long timer = NO_TIMER;

  /**
   * A waiter that is not in the queue yet.
   *
   * @param value what a candidate proclaims; null for a lock
   * @param lost the error if the key is deleted before it is in front
   */
  LockWaiter(UnaryCall call, Bytes name, Bytes value, long lease, StatusException lost) {
    call.holdCopies(NAME_COPIES * name.length() + (value == null ? 0 : 2L * value.length()));
    this.call = call;
    this.prefix = prefix(name);
    this.key = prefix.append(Bytes.utf8(Long.toString(lease, 16)));
    this.value = value;
    this.lease = lease;
    this.lost = lost;
  }

  /** The prefix of all keys of a queue. */
  static Bytes prefix(Bytes name) {
    return name.append('/');
  }

  /** Continues with the given lease, or with a new one that nobody keeps alive, as in etcd. */
  static void lease(UnaryCall call, long given, LongConsumer then) {
    if (given != 0) {
      then.accept(given);
    } else {
      call.whenOver(() -> {}); // Notices a client that disconnects.
      ask(
          call,
          new Request.Change(new Command.LeaseGrant(0, OWN_LEASE_SECONDS)),
          Reply.Lease.class,
          reply -> then.accept(reply.lease().id()));
    }
  }

  /**
   * Asks the replica. Errors keep their text only, as in etcd, whose locks and elections are
   * clients of its other services.
   */
  static <T extends Reply> void ask(
      UnaryCall call, Request asked, Class<T> kind, Consumer<T> then) {
    call.ask(asked, reply -> then.accept(expect(kind, reply)));
  }

  private static <T extends Reply> T expect(Class<T> kind, Reply reply) {
    if (reply instanceof Reply.Refused refused) {
      throw Errors.unknown(Errors.of(refused));
    }
    return kind.cast(reply);
  }

  /** Reads the key in front. */
  static Op.Range front(Bytes prefix) {
    return new Op.Range(
        KeyRange.prefix(prefix),
        0,
        1,
        Op.SortOrder.ASCEND,
        Op.SortTarget.CREATE_REVISION,
        false,
        false,
        0,
        0,
        0,
        0);
  }

  /** An operation for the case that the key was created at that revision. */
  static Op.Txn ifCreated(Bytes key, long revision, Op then) {
    return new Op.Txn(
        List.of(
            Compare.number(key, Compare.Target.CREATE_REVISION, Compare.Operator.EQUAL, revision)),
        List.of(then),
        List.of());
  }

  static List<KeyValue> items(OpResult result) {
    return ((OpResult.Ranged) result).items();
  }

  Bytes key() {
    return key;
  }

  long created() {
    return created;
  }

  /** The revision of the store when the key was written or found. */
  long enteredRevision() {
    return enteredRevision;
  }

  /** Creates the key, or claims the one that the lease has already. */
  void enter(Runnable then) {
    call.whenOver(this::over);
    long wanted = call.wantedMillis();
    if (wanted > 0) {
      timer = call.loop().vertx().setTimer(wanted, none -> call.fail(Errors.deadlineExceeded()));
    }
    claim(null, false, then);
  }

  /**
   * Writes the key if it is unchanged, or else reads it.
   *
   * @param seen the key as it was last read; null if it is expected to be missing
   * @param wasFirst whether it was in front then
   */
  private void claim(KeyValue seen, boolean wasFirst, Runnable then) {
    Op.Put put =
        seen == null || changesValue(seen)
            ? Op.Put.of(key, value == null ? Bytes.EMPTY : value, lease)
            : new Op.Put(key, Bytes.EMPTY, 0, false, true, true);
    Op.Txn txn =
        new Op.Txn(
            List.of(lastWrittenAt(seen == null ? 0 : seen.modRevision())),
            List.of(put, front(prefix)),
            List.of(Op.Range.of(KeyRange.of(key), 0, 0, false), front(prefix)));
    // Not call.ask, which drops a late reply: the key of a call that has ended must be deleted, or
    // it would block the queue.
    write(txn).onSuccess(reply -> call.run(() -> entered(reply, seen, wasFirst, then)));
  }

  private void entered(Reply reply, KeyValue seen, boolean wasFirst, Runnable then) {
    Reply.Done written = expect(Reply.Done.class, reply);
    OpResult.Txn txn = (OpResult.Txn) written.result();
    if (!txn.succeeded()) {
      if (!call.isClosed()) {
        found(txn, written.revision(), then);
      }
      return;
    }
    claimed = written.revision();
    created = seen == null ? claimed : seen.createRevision();
    if (!wasFirst) { // As in etcd, a holder that asks again gets the revision of the read.
      enteredRevision = claimed;
    }
    state = isFirst(txn) ? State.FRONT : State.QUEUED;
    if (call.isClosed()) {
      leave();
    } else {
      then.run();
    }
  }

  private void found(OpResult.Txn txn, long revision, Runnable then) {
    List<KeyValue> items = items(txn.results().get(0));
    if (items.isEmpty()) {
      claim(null, false, then);
      return;
    }
    KeyValue found = items.get(0);
    created = found.createRevision();
    enteredRevision = revision;
    boolean isFirst = isFirst(txn);
    if (isFirst && found.version() > 1 && !changesValue(found)) { // No ended call deletes it.
      state = State.FRONT;
      then.run();
    } else {
      claim(found, isFirst, then);
    }
  }

  private boolean isFirst(OpResult.Txn txn) {
    return items(txn.results().get(1)).get(0).createRevision() == created;
  }

  private boolean changesValue(KeyValue found) {
    return value != null && !value.equals(found.value());
  }

  private Compare lastWrittenAt(long revision) {
    return Compare.number(key, Compare.Target.MOD_REVISION, Compare.Operator.EQUAL, revision);
  }

  /** Waits for the front; {@code inFront} is called with the store's revision when it is there. */
  void await(LongConsumer inFront) {
    if (state == State.FRONT) {
      inFront.accept(enteredRevision);
    } else {
      call.enterWatch();
      state = State.WAITING;
      waitAtReplica(inFront);
    }
  }

  private void waitAtReplica(LongConsumer inFront) {
    Request wait = new Request.LockWait(prefix, key, created, false);
    call.loop()
        .replica()
        .call(wait, WAIT_MILLIS, call.credentials(), call.client().number())
        .onSuccess(
            reply -> {
              if (!call.isClosed()) {
                call.run(() -> waited(reply, inFront));
              }
            });
  }

  private void waited(Reply reply, LongConsumer inFront) {
    if (reply instanceof Reply.Refused refused) {
      throw Errors.of(refused);
    }
    Reply.LockPlace place = (Reply.LockPlace) reply;
    switch (place.state()) {
      case FIRST, HELD -> {
        state = State.FRONT;
        inFront.accept(place.revision());
      }
      case BEHIND, WAITING -> waitAtReplica(inFront);
      case GONE -> throw lost;
    }
  }

  private void over() {
    call.loop().vertx().cancelTimer(timer);
    if (state == State.QUEUED || state == State.WAITING) {
      leave();
    }
  }

  /** Deletes the key unless another call may rely on it. If that fails, it goes with its lease. */
  private void leave() {
    Op delete = new Op.DeleteRange(KeyRange.of(key), false);
    if (claimed != created) {
      Compare noneIsOlder =
          new Compare(
              KeyRange.prefix(prefix),
              Compare.Target.CREATE_REVISION,
              Compare.Operator.GREATER,
              Bytes.EMPTY,
              created - 1);
      delete = new Op.Txn(List.of(noneIsOlder), List.of(), List.of(delete));
    }
    write(new Op.Txn(List.of(lastWrittenAt(claimed)), List.of(delete), List.of()));
  }

  private Future<Reply> write(Op op) {
    EventLoopState loop = call.loop();
    return loop.replica()
        .call(
            new Request.Write(op),
            loop.options().timeouts().requestMillis(),
            call.credentials(),
            call.client().number());
  }
}
