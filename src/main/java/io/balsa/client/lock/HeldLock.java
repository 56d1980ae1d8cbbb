package io.balsa.client.lock;

import io.balsa.client.BalsaException;
import io.balsa.client.BalsaLock;
import io.balsa.client.Condition;
import io.balsa.client.Operation;
import io.balsa.client.Txn;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Expiring;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.HolderLimit;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.concurrent.TimeUnit;

/**
 * A granted lock, semaphore permit or leadership. It wraps the holder's key in the cluster: the
 * key's create revision is the fencing token, and unlocking deletes the key. It knows nothing of
 * the holder's work. This class is thread-safe.
 */
public final class HeldLock implements BalsaLock, Expiring {
  private static final Buffer MARK = Buffer.buffer("mark of a downgraded writer");

  private final Channel channel;
  private final LockRequest.Kind kind;
  private final QueueKey key;
  private final long createRevision;

  HeldLock(Channel channel, LockRequest.Kind kind, QueueKey key, long createRevision) {
    this.channel = channel;
    this.kind = kind;
    this.key = key;
    this.createRevision = createRevision;
  }

  @Override
  public String key() {
    return key.name();
  }

  @Override
  public long fencingToken() {
    return createRevision;
  }

  @Override
  public Condition held() {
    return Condition.createRevisionIs(key(), createRevision);
  }

  @Override
  public Future<Void> ended() {
    return channel.context().toCaller(key.ended());
  }

  /** Completes like {@link #ended}, but on the client's scheduler. */
  public Future<Void> keyEnded() {
    return key.ended();
  }

  @Override
  public long remainingMillis() {
    return key.lease().remainingMillis();
  }

  @Override
  public BalsaException expiry() {
    return key.lease().expiry();
  }

  /** Returns the TTL that the cluster has granted. */
  public long ttlMillis() {
    return TimeUnit.SECONDS.toMillis(key.lease().ttlSeconds());
  }

  /** Gives up the lease as overdue. Must be called on the client's scheduler. */
  public void expire() {
    key.lease().expire();
  }

  /**
   * Stops renewing the lease, as if the process had crashed. All locks of that lease are lost. Must
   * be called on the client's scheduler.
   */
  public void letExpire(Throwable why) {
    key.lease().lose(why);
  }

  @Override
  public Future<Void> unlock() {
    return channel.context().release(key::delete);
  }

  /** Publishes a leader's new value. */
  public Future<Void> proclaim(Buffer other) {
    return channel
        .send(LinkCalls.txn(whileHeld(key(), other)))
        .compose(
            done ->
                done.succeeded()
                    ? Future.succeededFuture()
                    : Future.failedFuture(ClientErrors.leadershipLost(key())));
  }

  @Override
  public Future<Void> downgrade() {
    return channel.context().call(this::mark);
  }

  private Future<Void> mark() {
    if (kind != LockRequest.Kind.LOCK) {
      return Future.failedFuture(ClientErrors.invalid(key() + ": only a lock can be downgraded"));
    }
    if (HolderLimit.of(key()) == HolderLimit.READERS) {
      return Future.succeededFuture();
    }
    return key.expectMark()
        ? put(HolderLimit.markOf(key()), MARK)
        : Future.failedFuture(ClientErrors.keyLost(key()));
  }

  /**
   * Writes the new holder's value to a key that was created for another request. Must be called on
   * the client's scheduler.
   */
  Future<Void> relabel(Buffer value) {
    return put(key(), value);
  }

  /**
   * Puts a key while the lock is held. Retrying is safe: a delayed attempt has the same effect, or
   * none once the lock is gone.
   */
  private Future<Void> put(String name, Buffer value) {
    return channel
        .sendPlain(LinkCalls.txn(whileHeld(name, value)).as(Effect.LEASE))
        .compose(
            done ->
                done.succeeded()
                    ? Future.succeededFuture()
                    : Future.failedFuture(ClientErrors.keyLost(key())));
  }

  private Txn whileHeld(String name, Buffer value) {
    return new Txn().when(held()).then(Operation.put(name, value, key.leaseId()));
  }
}
