package io.balsa.clustering;

import static io.balsa.bus.Steps.ifFailed;

import io.balsa.client.BalsaException;
import io.balsa.client.Condition;
import io.balsa.client.ErrorKinds;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.Backoff;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Scheduler;
import io.balsa.client.lock.StandingLease;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys that the node wants on its lease. It writes those that have changed, one transaction at
 * a time, and never gives up: after a lost lease, a deletion or a restore, it writes them again.
 *
 * <p>Each transaction has a number, which it stores in the node's mark. It does nothing if the mark
 * is higher, so one that was given up for lost cannot undo a later one. Confined to the {@link
 * PrivateLoop}.
 */
final class LeasedKeys {
  private static final Logger LOG = LoggerFactory.getLogger(LeasedKeys.class);

  // Far below the members' default limits, which operators may lower.
  private static final int TXN_KEYS_MAX = 8;
  private static final int TXN_BYTES_MAX = 32 << 10;
  private static final long STALL_MILLIS = 7_000;
  private static final int TIMEOUT = 504;

  private record Waiter(long change, Promise<Void> promise) {}

  private final PrivateLoop loop;
  private final Backoff backoff = Backoff.ofRounds();
  private final Function<Txn, Future<TxnResult>> sender;
  private final NodeLease lease;
  private final String mark;
  private final String version;
  private final Map<String, Supplier<Buffer>> wanted = new LinkedHashMap<>();
  // Each with the number of its first change that is not written, in that order.
  private final LinkedHashMap<String, Long> dirty = new LinkedHashMap<>();
  private final Map<String, Buffer> batch = new LinkedHashMap<>(); // Null values are deletions.
  private final Deque<Waiter> waiters = new ArrayDeque<>();
  private long changes;
  private long transactions;
  private long markRevision; // As the mirror reported it last.
  private boolean isWriting;
  private String lastFailure;
  private volatile BalsaException stall; // Why waiters fail; null while writes succeed.

  LeasedKeys(
      PrivateLoop loop,
      Function<Txn, Future<TxnResult>> sender,
      NodeLease lease,
      String mark,
      String version) {
    this.loop = loop;
    this.sender = sender;
    this.lease = lease;
    this.mark = mark;
    this.version = version;
  }

  /** The value is asked for when the key is written, so a burst of changes encodes it once. */
  void put(String key, Supplier<Buffer> value) {
    wanted.put(key, value);
    touch(key);
  }

  void delete(String key) {
    wanted.remove(key);
    touch(key);
  }

  /**
   * Completes when all changes so far are written. Fails if the cluster has taken none for a while;
   * they are still written when it does.
   */
  Future<Void> written() {
    if (stall != null) {
      return Future.failedFuture(stall);
    }
    if (!isWriting) {
      return Future.succeededFuture();
    }
    Waiter waiter = new Waiter(changes, Promise.promise());
    waiters.add(waiter);
    return waiter.promise().future();
  }

  /** Any thread. */
  boolean isStalled() {
    return stall != null;
  }

  /** Why the last attempt to write failed. */
  String lastFailure() {
    return lastFailure;
  }

  /** Writes all keys again. */
  void rewrite() {
    wanted.keySet().forEach(this::touch);
  }

  /** The mirror reports one of the node's keys, with mod revision 0 if it was deleted. */
  void noticed(String key, long modRevision) {
    if (key.equals(mark)) {
      if (modRevision <= markRevision) { // The lease has ended, or the store was restored.
        rewrite();
      }
      markRevision = modRevision;
    } else if (wanted.containsKey(key) == (modRevision == 0) && !batch.containsKey(key)) {
      touch(key);
    }
  }

  private void touch(String key) {
    dirty.putIfAbsent(key, ++changes);
    if (!isWriting) {
      isWriting = true;
      loop.run(this::writeNext); // After the other changes of this turn.
    }
  }

  private void writeNext() {
    batch.clear();
    long oldest = dirty.isEmpty() ? Long.MAX_VALUE : dirty.values().iterator().next();
    while (!waiters.isEmpty() && waiters.peek().change() < oldest) {
      waiters.poll().promise().complete();
    }
    if (dirty.isEmpty() || loop.isClosing()) {
      isWriting = false;
      return;
    }
    long bytes = 0;
    Iterator<String> keys = dirty.keySet().iterator();
    while (keys.hasNext() && batch.size() < TXN_KEYS_MAX && bytes < TXN_BYTES_MAX) {
      String key = keys.next();
      keys.remove();
      Buffer value = wanted.containsKey(key) ? wanted.get(key).get() : null;
      batch.put(key, value);
      bytes += value == null ? 0 : value.length();
    }
    lastFailure = "no response";
    attempt(loop.scheduler().after(STALL_MILLIS, () -> stall(TIMEOUT, ErrorKinds.TIMEOUT)));
  }

  private void attempt(Scheduler.Pending stallTimer) {
    lease
        .get()
        .compose(this::write)
        .onSuccess(
            none -> {
              stallTimer.cancel();
              backoff.reset();
              if (stall != null) {
                stall = null;
                LOG.info("the node's registrations are written again");
              }
              writeNext();
            })
        .onFailure(
            failure -> {
              if (loop.isClosing()) {
                return;
              }
              lastFailure = failure.getMessage();
              if (failure instanceof BalsaException refusal
                  && !ClusterErrors.isTemporary(refusal)) {
                stall(refusal.status(), refusal.kind());
              }
              loop.scheduler().pause(backoff).onSuccess(none -> attempt(stallTimer));
            });
  }

  private Future<Void> write(StandingLease living) {
    Buffer number = Buffer.buffer(Text.format("%019d", ++transactions));
    Txn txn = new Txn().when(new Condition(Buffer.buffer(mark), "value", ">", number));
    batch.forEach(
        (key, value) ->
            txn.otherwise(
                value == null ? Operation.delete(key) : Operation.put(key, value, living.id())));
    txn.otherwise(Operation.put(mark, number, living.id()))
        .otherwise(Operation.put(version, Buffer.buffer()));
    return sender
        .apply(txn)
        .andThen(
            ifFailed(
                failure -> {
                  if (ClientErrors.isLeaseNotFound(failure)) {
                    lease.lost(living);
                  }
                }))
        .compose(
            done ->
                done.succeeded()
                    ? Future.failedFuture(
                        ClientErrors.unavailable(mark + " was overwritten: delete it"))
                    : Future.succeededFuture());
  }

  /** The outcome is unknown even after a refusal, because the write is repeated. */
  private void stall(int status, String kind) {
    BalsaException why =
        ClientErrors.unknown(
            status,
            kind,
            "the node's registrations are not written yet, it keeps trying: " + lastFailure);
    if (stall == null) {
      LOG.warn("cannot write the node's registrations, retrying reason=\"{}\"", lastFailure);
    }
    stall = why;
    while (!waiters.isEmpty()) {
      waiters.poll().promise().fail(why);
    }
  }
}
