package io.balsa.client.lock;

import io.balsa.client.core.Scheduler;
import io.balsa.client.lease.KeptLease;
import io.balsa.client.link.Channel;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The lease of a client's locks and leaderships with one time to live. It is revoked when it has
 * been without keys for a while, or at once if it is retired. Confined to the client's scheduler.
 */
final class SharedLease {
  /** With authentication, a member checks each put against all keys of its lease. */
  private static final int KEYS_MAX = 128;

  // Each takes two numbers, and the cluster refuses one that is 128 behind the newest.
  private static final int CREATIONS_MAX = 32;
  private static final long IDLE_MILLIS = 10_000;

  private final Channel channel;
  private final Scheduler scheduler;
  private final Future<KeptLease> granted;
  private final Consumer<SharedLease> retired;
  private final Set<QueueKey> keys = new LinkedHashSet<>();
  private final Deque<Runnable> creations = new ArrayDeque<>(); // At most one for each key.
  private int creating;
  private long lastNumber;
  private Scheduler.Pending idleTimer = Scheduler.Pending.NONE;
  private HolderCheck holders; // Null until a key is held.
  private boolean isRetired;
  private boolean isBorrowed;

  /**
   * Shares a lease that may not be granted yet.
   *
   * @param retired called once, when it takes no more keys
   */
  SharedLease(Channel channel, Future<KeptLease> granted, Consumer<SharedLease> retired) {
    this.channel = channel;
    this.scheduler = channel.scheduler();
    this.granted = granted;
    this.retired = retired;
    granted.onSuccess(lease -> endIfIdle()).compose(KeptLease::givenUp).onComplete(this::ended);
  }

  /** Shares a lease that has other keys too, and so is never revoked here. */
  static SharedLease borrowed(Channel channel, KeptLease lease) {
    SharedLease shared = new SharedLease(channel, Future.succeededFuture(lease), over -> {});
    shared.isBorrowed = true;
    shared.idleTimer.cancel();
    return shared;
  }

  Future<KeptLease> granted() {
    return granted;
  }

  /** Whether another key may join: the lease has room, and its renewals are not overdue. */
  boolean takesKeys() {
    return !isRetired
        && keys.size() < KEYS_MAX
        && (!granted.succeeded() || granted.result().isFresh());
  }

  /** A number that is unique for this lease, from 1 on. */
  long nextNumber() {
    return ++lastNumber;
  }

  /** Creates a key once few enough others are being created. */
  <T> Future<T> inTurn(Supplier<Future<T>> creation) {
    Promise<T> created = Promise.promise();
    creations.add(
        () -> Future.succeededFuture().compose(none -> creation.get()).onComplete(created));
    if (creating < CREATIONS_MAX) {
      creating++;
      creations.poll().run();
    }
    return created.future().onComplete(none -> passTurn());
  }

  private void passTurn() {
    if (creations.isEmpty()) {
      creating--;
    } else {
      scheduler.later(creations.poll()); // Those that end at once must not recurse.
    }
  }

  void join(QueueKey key) {
    idleTimer.cancel();
    keys.add(key);
  }

  /** From now on the key is told if it is deleted. Nobody listens on a borrowed lease. */
  void observe(QueueKey key) {
    if (!isBorrowed) {
      holders = holders == null ? new HolderCheck(channel, granted.result()) : holders;
      holders.add(key);
    }
  }

  /** The key is no longer held. */
  void ignore(QueueKey key) {
    if (holders != null) {
      holders.remove(key);
    }
  }

  void leave(QueueKey key) {
    ignore(key);
    if (keys.remove(key)) {
      endIfIdle();
    }
  }

  /** Takes no more keys, and revokes the lease when the last one has left. */
  void retire() {
    if (!isRetired) {
      isRetired = true;
      retired.accept(this);
      endIfIdle();
    }
  }

  private void endIfIdle() {
    idleTimer.cancel();
    if (isBorrowed || !keys.isEmpty() || !granted.succeeded() || granted.result().isOver()) {
      return;
    }
    if (isRetired) {
      granted.result().end();
    } else {
      idleTimer = scheduler.after(IDLE_MILLIS, this::retire);
    }
  }

  private void ended(AsyncResult<Void> how) {
    retire();
    List.copyOf(keys).forEach(key -> key.leaseEnded(how));
  }
}
