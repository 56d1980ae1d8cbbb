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
 * A client's requests for one lock, in order. Only the first enter the cluster's queue: as many
 * adjacent and like ones as can hold together. So clients take turns, and a crowd of one client
 * costs the members nothing.
 *
 * <p>The entered waiters share their places. The place that has its turn goes to the oldest, and
 * the next like request inherits the place of one that gives up. Otherwise a busy client, whose
 * first waiter is always about to give up, would never get ahead.
 *
 * <p>Waiters and places call back while this class calls them, so all events run one at a time.
 */
final class LocalQueue {
  private static final int ENTERED_MAX = 1_024;
  // After so many places in a row were given up, an heir may overtake requests of another kind.
  private static final int FORFEITS_MAX = 2;

  private final Watches watches;
  private final Channel channel;
  private final String prefix;
  private final Consumer<LocalQueue> idle;
  private final EntryDelay delay;
  private final Set<Waiter> queued = new LinkedHashSet<>();
  private final Set<Waiter> entered = new LinkedHashSet<>();
  private final Set<Waiter> impatient = new LinkedHashSet<>(); // Of both.
  private final Set<Waiter> withRoom = new HashSet<>(); // Queued, and found to fit.
  private final List<Place> places = new ArrayList<>(); // Invariant: one for each entered waiter.
  private final Set<Place> behind = new HashSet<>(); // Of those.
  private final Deque<Runnable> events = new ArrayDeque<>();
  private QueueView view; // Null while no place needs it.
  private long lastNumber;
  private int forfeits;
  private boolean isRunning;
  private boolean isLookingForRoom;

  /**
   * Without requests.
   *
   * @param idle called after the last request and its exclusive hold; no other may be added then
   */
  LocalQueue(Watches watches, String prefix, Consumer<LocalQueue> idle) {
    this.watches = watches;
    this.channel = watches.channel();
    this.prefix = prefix;
    this.idle = idle;
    this.delay = new EntryDelay(channel.scheduler(), () -> run(() -> {}));
  }

  /** Completes when the lock is held. */
  Future<HeldLock> add(LockRequest request) {
    Waiter waiter = new Waiter(channel, this, request, ++lastNumber);
    run(
        () -> {
          queued.add(waiter);
          waiter.start();
        });
    return waiter.outcome();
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
          refuseThoseBehind();
          admit();
        }
      }
    } finally {
      isRunning = false;
    }
    Checks.invariant(
        places.size() == entered.size(), "places and waiters", places.size(), entered.size());
    tidyUp();
  }

  private void ifPresent(Place place, Runnable event) {
    run(
        () -> {
          if (places.contains(place)) {
            event.run();
          }
        });
  }

  void isImpatient(Waiter waiter) {
    if (waiter.isWaiting()) {
      run(
          () -> {
            if (waiter.isWaiting()) {
              impatient.add(waiter);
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

  void isBehind(Place place) {
    ifPresent(place, () -> behind.add(place));
  }

  void hasTurn(Place place) {
    ifPresent(place, () -> grant(place));
  }

  private void grant(Place place) {
    Waiter winner = first(entered);
    boolean isFull = entered.size() >= winner.request().limit();
    boolean hasWaited = behind.contains(place);
    forget(winner);
    forget(place);
    forfeits = 0;
    HeldLock held = place.take();
    if (isFull) {
      refuseImpatient(queued::contains);
    }
    if (!winner.request().isShared()) {
      delay.granted(place.key(), hasWaited);
    }
    winner.grant(held, place.request());
  }

  /** An outage fails all requests, which would else time out one after another. */
  void failed(Place place, Throwable failure) {
    ifPresent(
        place,
        () -> {
          Waiter victim = first(entered);
          forget(victim);
          forget(place);
          Future<Void> deleted = place.drop();
          failAllIfOutage(failure);
          victim.refuse(failure, deleted);
        });
  }

  private void failAllIfOutage(Throwable failure) {
    if (channel.context().isClosed() || ClientErrors.isTemporary(failure)) {
      List.copyOf(queued).forEach(waiter -> leave(waiter, failure));
    }
  }

  /** The lock was taken when a place tried it, which says nothing to later requests. */
  private void occupied(Place place, long askedAfter) {
    forget(place);
    place.drop();
    refuseImpatient(waiter -> waiter.number() <= askedAfter);
    entered.forEach(this::open);
  }

  // ---- Entering

  private void admit() {
    while (!queued.isEmpty() && events.isEmpty()) {
      Waiter next = first(queued);
      LockRequest request = next.request();
      if (!entered.isEmpty()
          && (entered.size() >= Math.min(request.limit(), ENTERED_MAX)
              || !request.isLike(first(entered).request()))) {
        return;
      }
      if (!next.isImpatient() && delay.isActive()) {
        return;
      }
      if (request.isShared() && next.isImpatient() && !withRoom.contains(next)) {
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
    Place place = new Place(channel, this, waiter.request());
    places.add(place);
    long askedAfter = lastNumber;
    boolean mayWait = waiter.request().isShared() || !waiter.isImpatient();
    place.open(mayWait ? null : () -> ifPresent(place, () -> occupied(place, askedAfter)));
  }

  /** One read serves all attempts so far. Keys that are bound to fail would turn others away. */
  private void lookForRoom(LockRequest like) {
    if (isLookingForRoom) {
      return;
    }
    isLookingForRoom = true;
    long askedAfter = lastNumber;
    Predicate<Waiter> isServed = each -> each.number() <= askedAfter && each.request().isLike(like);
    LockQueue.read(channel, prefix, 0)
        .onComplete(
            read ->
                run(
                    () -> {
                      isLookingForRoom = false;
                      if (read.succeeded()) {
                        shareRoom(new Holders(read.result().keys()), like.limit(), isServed);
                      } else {
                        queued.stream()
                            .filter(each -> each.isImpatient() && isServed.test(each))
                            .toList()
                            .forEach(each -> leave(each, read.cause()));
                      }
                    }));
  }

  private void shareRoom(Holders holders, int limit, Predicate<Waiter> isServed) {
    long coming =
        places.stream().filter(each -> !each.hasName() || !holders.contains(each.name())).count();
    Set<Waiter> fitting =
        queued.stream()
            .filter(isServed)
            .limit(Math.max(0, holders.room(limit) - coming))
            .collect(Collectors.toSet());
    withRoom.addAll(fitting);
    refuseImpatient(
        each -> queued.contains(each) && isServed.test(each) && !fitting.contains(each));
  }

  // ---- Leaving

  /** The places that are not known to be behind may yet go to the oldest waiters. */
  private void refuseThoseBehind() {
    while (!behind.isEmpty() && !impatient.isEmpty()) {
      Set<Waiter> hopeful =
          entered.stream().limit(places.size() - behind.size()).collect(Collectors.toSet());
      if (hopeful.containsAll(impatient)) {
        return;
      }
      refuseImpatient(waiter -> !hopeful.contains(waiter));
    }
  }

  private void refuseImpatient(Predicate<Waiter> isBehind) {
    for (Waiter waiter : List.copyOf(impatient)) {
      if (isBehind.test(waiter)) {
        leave(waiter, waiter.busy());
      }
    }
  }

  private void leave(Waiter waiter, Throwable failure) {
    if (!waiter.isWaiting()) {
      return;
    }
    forget(waiter);
    Future<Void> deleted = Future.succeededFuture();
    if (places.size() > entered.size() && !bequeath(waiter.request())) {
      Place last = places.get(places.size() - 1);
      forget(last);
      deleted = last.drop();
      forfeits += entered.isEmpty() ? 1 : 0;
    }
    waiter.refuse(failure, deleted);
  }

  private boolean bequeath(LockRequest request) {
    Optional<Waiter> heir =
        queued.stream()
            .filter(waiter -> !waiter.isImpatient())
            .limit(forfeits < FORFEITS_MAX ? 1 : ENTERED_MAX)
            .filter(waiter -> waiter.request().isLike(request))
            .findFirst();
    heir.ifPresent(this::enter);
    return heir.isPresent();
  }

  private void forget(Waiter waiter) {
    queued.remove(waiter);
    entered.remove(waiter);
    impatient.remove(waiter);
    withRoom.remove(waiter);
  }

  private void forget(Place place) {
    places.remove(place);
    behind.remove(place);
  }

  private void tidyUp() {
    boolean mayNeedView = !places.isEmpty() && places.get(0).request().isShared();
    if (view != null && view.isEmpty() && !mayNeedView) {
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
