package io.balsa.client.faulty;

import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Scheduler;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LeaseStatus;
import io.balsa.client.link.Link;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.OnceKey;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** A link that fails as a test wants it. It repeats no request that it has failed. */
public final class FaultyLink implements Link {
  /** What becomes of a request. */
  public enum Fault {
    NONE,
    LATE_ANSWER,
    NO_ANSWER,
    NOT_SENT,
    REFUSED
  }

  private final Scheduler scheduler;
  private volatile Link link;
  private final Memory memory = new Memory();
  private final Random random;
  private final Set<Opened> watches = new CopyOnWriteArraySet<>();
  private final Map<RequestKind, Integer> sent = new ConcurrentHashMap<>();
  private final List<Fault> nextWrites = new ArrayList<>();
  private final List<Runnable> held = new ArrayList<>();
  private double writeFaults;
  private Fault allWrites = Fault.NONE;
  private boolean holdsAnswers;

  /** How long the answer to a request for a lease takes. */
  public volatile long grantMillis;

  /** How long the request to open a watch takes to reach the link. */
  public volatile long openMillis;

  /** Of requests to renew a lease. */
  public volatile Fault renewals = Fault.NONE;

  /** How many calls a watch makes before it ends, less one at random; 0 for no end. */
  public volatile int callsPerWatch;

  /** Where the next watch says that it cannot begin, because all before this is compacted. */
  public volatile long compacted;

  public volatile boolean refusesWatches;

  /** If not null, refuses watches with this failure and lock waits with 429, as a full member. */
  public volatile RefusedException noRoomForWatches;

  /** Refuses the long polls for locks, as a proxy that does not pass their route on. */
  public volatile boolean refusesLongPolls;

  /** Lets watches be in place and tell nothing, as at a member that is behind the others. */
  public volatile boolean isBehind;

  /** The start revision of the watch that was opened last. */
  public volatile long watchedFrom;

  public final AtomicInteger openings = new AtomicInteger();

  /** Transactions that write nothing. */
  public final AtomicInteger reads = new AtomicInteger();

  /** Pages of ranges that were asked for. */
  public final AtomicInteger pages = new AtomicInteger();

  /** Changes that watches have delivered. */
  public final AtomicInteger changes = new AtomicInteger();

  public final AtomicLong bytesUnread = new AtomicLong();
  public final AtomicLong bytesUnreadMax = new AtomicLong();

  public FaultyLink(Scheduler scheduler, Link link, Random random) {
    this.scheduler = scheduler;
    this.link = link;
    this.random = random;
  }

  // ---- What the test wants

  /** Lets this share of writes meet a fault. */
  public synchronized void setWriteFaults(double share) {
    writeFaults = share;
  }

  /** Lets the next writes meet these faults, one each. */
  public synchronized void nextWrites(Fault... faults) {
    nextWrites.addAll(List.of(faults));
  }

  /** Holds back the answers of writes from now on. */
  public synchronized void holdAnswers() {
    holdsAnswers = true;
  }

  /** Lets the answers go that were held back, and all that follow. */
  public void releaseAnswers() {
    List<Runnable> released;
    synchronized (this) {
      holdsAnswers = false;
      released = List.copyOf(held);
      held.clear();
    }
    released.forEach(Runnable::run);
  }

  /** Ends a lease behind the back of the client that made it. */
  public Future<Void> expire(String lease) {
    return link.send(LinkCalls.revokeLease(lease)).onSuccess(none -> ended(lease));
  }

  /** Cuts off all watches as too slow, or ends them. */
  public void endWatches(boolean slow) {
    watches.forEach(watch -> watch.end(slow));
  }

  /** The member has all that the others have. */
  public void catchUp() {
    isBehind = false;
    watches.forEach(watch -> watch.caller.later(watch::tellHeld));
  }

  /** Goes on with another cluster behind it, as after a restore. */
  public void moveTo(Link other) {
    link = other;
  }

  public Memory memory() {
    return memory;
  }

  /** Lets all writes meet this fault from now on. */
  public synchronized void allWrites(Fault fault) {
    allWrites = fault;
  }

  public int openWatches() {
    return watches.size();
  }

  /** How many requests of this kind the client has sent, including those that met a fault. */
  public int sent(RequestKind kind) {
    return sent.getOrDefault(kind, 0);
  }

  /** The same of all kinds, with the watches that it has opened. */
  public int sent() {
    return openings.get() + sent.values().stream().mapToInt(Integer::intValue).sum();
  }

  private synchronized Fault fault() {
    if (!nextWrites.isEmpty()) {
      return nextWrites.remove(0);
    }
    if (allWrites != Fault.NONE) {
      return allWrites;
    }
    Fault[] faults = Fault.values();
    return random.nextDouble() < writeFaults
        ? faults[1 + random.nextInt(faults.length - 1)]
        : Fault.NONE;
  }

  private synchronized int random(int bound) {
    return random.nextInt(bound);
  }

  private synchronized boolean hold(Runnable answer) {
    if (holdsAnswers) {
      held.add(answer);
    }
    return holdsAnswers;
  }

  // ---- Requests

  private <T> Future<T> write(OnceKey once, Supplier<Future<T>> request) {
    Future<T> answer =
        meet(
            fault(),
            () -> {
              if (once != null) {
                memory.sent(once);
              }
              return request.get();
            });
    Promise<T> promise = ClientContext.promise();
    answer.onComplete(
        outcome -> {
          Runnable tell = () -> promise.handle(outcome);
          if (!hold(tell)) {
            tell.run();
          }
        });
    return promise.future();
  }

  private <T> Future<T> meet(Fault fault, Supplier<Future<T>> request) {
    return switch (fault) {
      case NONE -> request.get();
      case LATE_ANSWER -> request.get().eventually(() -> delay(1 + random(10)));
      case NO_ANSWER -> request.get().transform(answer -> unknown());
      case NOT_SENT -> unknown();
      case REFUSED -> Future.failedFuture(new RefusedException(503, "no-leader", "no leader"));
    };
  }

  private Future<Void> delay(long millis) {
    return scheduler.ofCaller().delay(millis);
  }

  private static <T> Future<T> unknown() {
    return Future.failedFuture(new OutcomeUnknownException(504, "timeout", "no response in time"));
  }

  @Override
  public long timeoutMillis() {
    return link.timeoutMillis();
  }

  @Override
  public <T> Future<T> send(LinkCall<T> call) {
    sent.merge(call.kind(), 1, Integer::sum);
    Supplier<Future<T>> request = () -> link.send(call);
    return switch (call.kind()) {
      case PUT, DELETE, DELETE_PREFIX, ADD -> write(call.once(), request);
      case TXN ->
          call.effect() == Effect.READ
              ? request.get().onSuccess(read -> reads.incrementAndGet())
              : write(call.once(), request);
      case LEASE_GRANT -> {
        Future<T> granted =
            request.get().onSuccess(lease -> memory.granted(((LeaseStatus) lease).info().id()));
        yield grantMillis == 0 ? granted : granted.compose(lease -> delay(grantMillis).map(lease));
      }
      case LEASE_KEEP_ALIVE -> meet(renewals, request);
      case LEASE_REVOKE ->
          meet(
              fault(),
              () ->
                  request
                      .get()
                      .onSuccess(none -> ended(call.remote().document().get().getString("id"))));
      case LOCK_WAIT -> {
        if (noRoomForWatches != null) {
          yield Future.failedFuture(new RefusedException(429, "too-many-requests", "no room"));
        }
        yield refusesLongPolls ? noRoute() : request.get();
      }
      case RANGE -> request.get().onSuccess(page -> pages.incrementAndGet());
      default -> request.get();
    };
  }

  private static <T> Future<T> noRoute() {
    return Future.failedFuture(new RefusedException(404, "route-not-found", "no such route"));
  }

  private void ended(String lease) {
    memory.ended(lease);
  }

  @Override
  public Future<Void> close() {
    return link.close();
  }

  // ---- Watches

  @Override
  public Future<OpenWatch> watch(WatchOptions options, WatchSink sink) {
    if (noRoomForWatches != null) {
      return Future.failedFuture(noRoomForWatches);
    }
    if (refusesWatches) {
      return Future.failedFuture(new RefusedException(503, "no-leader", "no leader"));
    }
    openings.incrementAndGet();
    watchedFrom = options.getFrom();
    int calls = callsPerWatch == 0 ? Integer.MAX_VALUE : 1 + random(callsPerWatch);
    Opened opened = new Opened(sink, calls, compacted);
    compacted = 0;
    return (openMillis == 0
            ? link.watch(options, opened)
            : delay(openMillis).compose(none -> link.watch(options, opened)))
        .map(
            watch -> {
              opened.watch = watch;
              watches.add(opened);
              return opened;
            });
  }

  private final class Opened implements WatchSink, OpenWatch {
    private final Scheduler caller = scheduler.ofCaller();
    private final WatchSink sink;
    private final long compactedTo;
    private OpenWatch watch;
    private final List<Runnable> held = new ArrayList<>();
    private int callsLeft;
    private boolean isOver;

    Opened(WatchSink sink, int calls, long compactedTo) {
      this.sink = sink;
      this.callsLeft = calls;
      this.compactedTo = compactedTo;
    }

    void end(boolean slow) {
      caller.later(() -> endNow(slow));
    }

    private void endNow(boolean slow) {
      if (isOver) {
        return;
      }
      close();
      if (slow) {
        sink.slow(0); // As one that tells nothing new.
      } else {
        sink.ended("the test wants it");
      }
    }

    /** Whether the watch still delivers; it ends in place of the call that is one too many. */
    private boolean delivers() {
      if (!isOver && compactedTo > 0) {
        close();
        sink.compacted(compactedTo);
      } else if (callsLeft-- == 0) {
        endNow(false);
      }
      return !isOver;
    }

    private void tellHeld() {
      held.forEach(Runnable::run);
      held.clear();
    }

    @Override
    public void changed(WatchEvent event, long bytes) {
      if (isBehind) {
        held.add(() -> changed(event, bytes));
      } else if (delivers()) {
        long all = bytesUnread.addAndGet(bytes);
        bytesUnreadMax.accumulateAndGet(all, Math::max);
        sink.changed(event, bytes);
        changes.incrementAndGet();
      }
    }

    @Override
    public void progress(long revision) {
      if (isBehind) {
        held.add(() -> progress(revision));
      } else if (delivers()) {
        sink.progress(revision);
      }
    }

    @Override
    public void reached(long revision) {
      if (!isBehind) {
        sink.reached(revision);
      }
    }

    @Override
    public void compacted(long compactRevision) {
      sink.compacted(compactRevision);
    }

    @Override
    public void slow(long resumeFrom) {
      sink.slow(resumeFrom);
    }

    @Override
    public void denied(RefusedException why) {
      sink.denied(why);
    }

    @Override
    public void ended(String reason) {
      sink.ended(reason);
    }

    @Override
    public void credit(long bytes) {
      bytesUnread.addAndGet(-bytes);
      watch.credit(bytes);
    }

    @Override
    public void close() {
      isOver = true;
      watches.remove(this);
      watch.close();
    }
  }
}
