package io.balsa.client.lock;

import io.balsa.client.core.ClientErrors;
import io.balsa.client.link.Channel;
import io.balsa.client.watch.Watches;
import io.balsa.data.Checks;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Queues one client's requests for one lock in memory, and lets only the first few join the lock's
 * queue in the cluster. Clients therefore take turns, and many waiters in one client put no extra
 * load on the cluster.
 *
 * <p>The oldest requests join first, and only as many as can hold the lock together. That is one
 * for an exclusive lock, and up to three for a semaphore with three permits. Requests that join
 * together must also be compatible, meaning that they could swap positions. For example, a reader
 * and a writer are not compatible.
 *
 * <p>In a busy client, a request may use up most of its waiting time in memory, and time out soon
 * after it joins. If each timeout cost the client its position in the cluster's queue, the client
 * would never reach the front. A position ({@link LockQueueEntry}) is therefore not tied to one
 * request ({@link Waiter}). When a request gives up, the next compatible request inherits its
 * position. When a position acquires the lock, the oldest request gets it.
 *
 * <p>{@code LockQueueEntry} and {@code Waiter} call back into this class while it is calling them,
 * so all events are queued and run one at a time.
 */
final class LocalQueue {
  private static final int ENTERED_MAX = 1_024;
  // Beyond this number of entries, one view of the queue costs less than a long poll for each.
  private static final int LONG_POLLS_MAX = 16;
  // After this many entries in a row were dropped, a compatible request may overtake requests of
  // another kind to inherit an entry.
  private static final int DROPPED_IN_A_ROW_MAX = 2;

  private final Watches watches;
  private final Channel channel;
  private final String prefix;
  private final Consumer<LocalQueue> idle;
  private final EntryDelay delay;
  private final Set<Waiter> queued = new LinkedHashSet<>();
  private final Set<Waiter> entered = new LinkedHashSet<>();
  // The queued and entered waiters whose wait has ended.
  private final Set<Waiter> waitEnded = new LinkedHashSet<>();
  // The queued waiters that a read of the cluster's queue has found room for.
  private final Set<Waiter> withRoom = new HashSet<>();
  // Invariant: there is one entry for each entered waiter.
  private final List<LockQueueEntry> entries = new ArrayList<>();
  // The entries that are known to wait behind another key.
  private final Set<LockQueueEntry> behind = new HashSet<>();
  private final Deque<Runnable> events = new ArrayDeque<>();
  private QueueView view; // Null while no entry needs it.
  private long lastNumber;
  private int droppedInARow;
  private boolean isRunning;
  private boolean isLookingForRoom;
  // True from when there are too many entries for long polls until no entry is left.
  private boolean isCrowded;

  /**
   * Creates an empty queue.
   *
   * @param idle called once no request is left and this client no longer holds the lock
   *     exclusively; no request may be added after that
   */
  LocalQueue(Watches watches, String prefix, Consumer<LocalQueue> idle) {
    this.watches = watches;
    this.channel = watches.channel();
    this.prefix = prefix;
    this.idle = idle;
    this.delay = new EntryDelay(channel.scheduler(), () -> run(() -> {}));
  }

  /** Adds a request, and returns a future that completes when the lock is held. */
  Future<HeldLock> add(LockRequest request) {
    Waiter waiter = new Waiter(channel, this, request, ++lastNumber);
    run(
        () -> {
          queued.add(waiter);
          waiter.start();
        });
    return waiter.outcome();
  }

  /** Returns whether an entry may long-poll a member. Otherwise it must use the {@link #view}. */
  boolean mayLongPoll() {
    return !isCrowded && !watches.mustPoll(); // Long polls and watches share the member's limit.
  }

  QueueView view() {
    view = view == null ? new QueueView(watches, prefix) : view;
    return view;
  }

  // ---- Events

  private void run(Runnable event) {
    events.add(event);
    if (isRunning) {
      return;
    }
    isRunning = true;
    try {
      while (!events.isEmpty()) {
        events.remove().run();
        if (events.isEmpty()) {
          refuseBlockedWaiters();
          admit();
        }
      }
    } finally {
      isRunning = false;
    }
    Checks.invariant(
        entries.size() == entered.size(), "places and waiters", entries.size(), entered.size());
    tidyUp();
  }

  private void ifPresent(LockQueueEntry entry, Runnable event) {
    run(
        () -> {
          if (entries.contains(entry)) {
            event.run();
          }
        });
  }

  void onWaitEnded(Waiter waiter) {
    if (waiter.isWaiting()) {
      run(
          () -> {
            if (waiter.isWaiting()) {
              waitEnded.add(waiter);
            }
          });
    }
  }

  void expired(Waiter waiter, Throwable timeout) {
    run(
        () -> {
          leave(waiter, timeout);
          waiter.fail();
        });
  }

  void onBehind(LockQueueEntry entry) {
    ifPresent(entry, () -> behind.add(entry));
  }

  void onTurn(LockQueueEntry entry) {
    ifPresent(entry, () -> grant(entry));
  }

  private void grant(LockQueueEntry entry) {
    Waiter winner = first(entered);
    boolean isFull = entered.size() >= winner.request().limit();
    boolean hasWaited = behind.contains(entry);
    forget(winner);
    forget(entry);
    droppedInARow = 0;
    HeldLock held = entry.take();
    if (isFull) {
      refuseIfWaitEnded(queued::contains);
    }
    if (!winner.request().isShared()) {
      delay.granted(entry.key(), hasWaited);
    }
    winner.grant(held, entry.request());
  }

  /**
   * Fails the oldest waiter because an entry has failed. An outage also fails all queued requests,
   * which would otherwise time out one after another.
   */
  void failed(LockQueueEntry entry, Throwable failure) {
    ifPresent(
        entry,
        () -> {
          Waiter victim = first(entered);
          forget(victim);
          forget(entry);
          Future<Void> deleted = entry.drop();
          failAllIfOutage(failure);
          victim.refuse(failure, deleted);
        });
  }

  private void failAllIfOutage(Throwable failure) {
    if (channel.context().isClosed() || ClientErrors.isTemporary(failure)) {
      List.copyOf(queued).forEach(waiter -> leave(waiter, failure));
    }
  }

  /**
   * Handles an entry that tried the lock without waiting and found it taken. Requests made after
   * that attempt began are not refused, because the lock may have become free since.
   */
  private void onOccupied(LockQueueEntry entry, long lastRequestNumber) {
    forget(entry);
    entry.drop();
    refuseIfWaitEnded(waiter -> waiter.number() <= lastRequestNumber);
    entered.forEach(this::open);
  }

  // ---- Entering

  private void admit() {
    while (!queued.isEmpty() && events.isEmpty()) {
      Waiter next = first(queued);
      LockRequest request = next.request();
      if (!entered.isEmpty()
          && (entered.size() >= Math.min(request.limit(), ENTERED_MAX)
              || !request.isCompatibleWith(first(entered).request()))) {
        return;
      }
      if (!next.hasWaitEnded() && delay.isActive()) {
        return;
      }
      if (request.isShared() && next.hasWaitEnded() && !withRoom.contains(next)) {
        lookForRoom(request);
        return;
      }
      enter(next);
      open(next);
    }
  }

  private void enter(Waiter waiter) {
    queued.remove(waiter);
    withRoom.remove(waiter);
    entered.add(waiter);
    waiter.enter();
  }

  private void open(Waiter waiter) {
    LockQueueEntry entry = new LockQueueEntry(channel, this, waiter.request());
    entries.add(entry);
    isCrowded |= entries.size() > LONG_POLLS_MAX;
    long lastRequestNumber = lastNumber;
    boolean mayWait = waiter.request().isShared() || !waiter.hasWaitEnded();
    entry.open(mayWait ? null : () -> ifPresent(entry, () -> onOccupied(entry, lastRequestNumber)));
  }

  /**
   * Reads the cluster's queue to find out which non-waiting requests can share the lock now. One
   * read serves all requests made so far. Reading first avoids creating keys that cannot succeed,
   * and that would cause other requests to be refused. The read may overestimate the room in a long
   * queue. The request then creates a key, and is refused when that key turns out to be behind.
   */
  private void lookForRoom(LockRequest like) {
    if (isLookingForRoom) {
      return;
    }
    isLookingForRoom = true;
    long lastRequestNumber = lastNumber;
    Predicate<Waiter> isServed =
        each -> each.number() <= lastRequestNumber && each.request().isCompatibleWith(like);
    LockQueue.sample(channel, prefix)
        .onComplete(
            read ->
                run(
                    () -> {
                      isLookingForRoom = false;
                      if (read.succeeded()) {
                        shareRoom(read.result(), like.limit(), isServed);
                      } else {
                        queued.stream()
                            .filter(each -> each.hasWaitEnded() && isServed.test(each))
                            .toList()
                            .forEach(each -> leave(each, read.cause()));
                      }
                    }));
  }

  private void shareRoom(LockQueue sample, int limit, Predicate<Waiter> isServed) {
    long coming = entries.stream().filter(each -> !sample.mayInclude(each)).count();
    Set<Waiter> fitting =
        queued.stream()
            .filter(isServed)
            .limit(Math.max(0, sample.room(limit) - coming))
            .collect(Collectors.toSet());
    withRoom.addAll(fitting);
    refuseIfWaitEnded(
        each -> queued.contains(each) && isServed.test(each) && !fitting.contains(each));
  }

  // ---- Leaving

  /**
   * Refuses the waiters whose wait has ended and that cannot get the lock now. The oldest waiters
   * are spared, one for each entry that is not yet known to be behind another key.
   */
  private void refuseBlockedWaiters() {
    while (!behind.isEmpty() && !waitEnded.isEmpty()) {
      Set<Waiter> candidates =
          entered.stream().limit(entries.size() - behind.size()).collect(Collectors.toSet());
      if (candidates.containsAll(waitEnded)) {
        return;
      }
      refuseIfWaitEnded(waiter -> !candidates.contains(waiter));
    }
  }

  private void refuseIfWaitEnded(Predicate<Waiter> isBehind) {
    for (Waiter waiter : List.copyOf(waitEnded)) {
      if (isBehind.test(waiter)) {
        leave(waiter, waiter.busyError());
      }
    }
  }

  private void leave(Waiter waiter, Throwable failure) {
    if (!waiter.isWaiting()) {
      return;
    }
    forget(waiter);
    Future<Void> deleted = Future.succeededFuture();
    if (entries.size() > entered.size() && !passEntryOn(waiter.request())) {
      LockQueueEntry last = entries.get(entries.size() - 1);
      forget(last);
      deleted = last.drop();
      droppedInARow += entered.isEmpty() ? 1 : 0;
    }
    waiter.refuse(failure, deleted);
  }

  private boolean passEntryOn(LockRequest request) {
    Optional<Waiter> successor =
        queued.stream()
            .filter(waiter -> !waiter.hasWaitEnded())
            .limit(droppedInARow < DROPPED_IN_A_ROW_MAX ? 1 : ENTERED_MAX)
            .filter(waiter -> waiter.request().isCompatibleWith(request))
            .findFirst();
    successor.ifPresent(this::enter);
    return successor.isPresent();
  }

  private void forget(Waiter waiter) {
    queued.remove(waiter);
    entered.remove(waiter);
    waitEnded.remove(waiter);
    withRoom.remove(waiter);
  }

  private void forget(LockQueueEntry entry) {
    entries.remove(entry);
    behind.remove(entry);
  }

  private void tidyUp() {
    isCrowded &= !entries.isEmpty();
    if (view != null && view.isEmpty() && !isCrowded) {
      view.close();
      view = null;
    }
    if (queued.isEmpty() && entered.isEmpty() && !delay.isNeeded()) {
      idle.accept(this);
    }
  }

  private static Waiter first(Set<Waiter> waiters) {
    return waiters.iterator().next();
  }
}
