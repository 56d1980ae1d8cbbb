package io.balsa.sim;

import io.balsa.client.core.Scheduler;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Simulates a client's process: a single event loop that can pause, with a clock that drifts. */
final class ClientScheduler implements Scheduler {
  static final double DRIFT_MAX = 0.03;

  /** The end of the pause of a process that has died. */
  static final long FOR_EVER = Long.MAX_VALUE;

  private static final long EPOCH_MILLIS = 1_700_000_000_000L;

  private final Timeline timeline;
  private final SimClock clock;
  private final Random random;
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private long pausedUntil = Long.MIN_VALUE / 2;
  private LongSupplier hostPausedUntil = () -> Long.MIN_VALUE;
  private long pausedNanos;
  private long wallOffsetMillis;
  private SimVerticle verticle; // Null unless a verticle's code is running.
  private Runnable onTimer = () -> {};

  ClientScheduler(Timeline timeline, long seed) {
    this.timeline = timeline;
    this.random = new Random(seed);
    this.clock = new SimClock(timeline, random.nextLong()); // It may overflow, as nanoTime may.
    clock.setRate(1 + DRIFT_MAX * (2 * random.nextDouble() - 1));
  }

  /** A process whose clock does not drift. */
  static ClientScheduler exact(Timeline timeline, long seed) {
    ClientScheduler scheduler = new ClientScheduler(timeline, seed);
    scheduler.clock.setRate(1);
    return scheduler;
  }

  /** Sets the one listener for the timers that fire. */
  void onTimer(Runnable listener) {
    onTimer = listener;
  }

  void pause(long nanos) {
    if (timeline.now() >= pausedUntil) {
      pausedUntil = timeline.now() + nanos;
      pausedNanos += nanos;
    }
  }

  /**
   * Pauses the client with its host process. The supplier gives the end of the host's last pause.
   */
  void pauseWith(LongSupplier processPausedUntil) {
    hostPausedUntil = processPausedUntil;
  }

  /** The end of the last pause, which may be in the future. */
  long pausedUntil() {
    return Math.max(pausedUntil, hostPausedUntil.getAsLong());
  }

  /** The length of all pauses so far. */
  long pausedNanos() {
    return pausedNanos;
  }

  @Override
  public long nanos() {
    return clock.nanos();
  }

  @Override
  public long wallMillis() {
    return EPOCH_MILLIS + wallOffsetMillis + timeline.now() / Timeline.MILLIS;
  }

  /** Sets the wall clock's offset. */
  void offsetWall(long millis) {
    wallOffsetMillis = millis;
  }

  @Override
  public RandomGenerator random() {
    return random;
  }

  /** Returns a fixed name, because the real name's length would affect when a segment is full. */
  @Override
  public Future<String> processName() {
    return Future.succeededFuture("simulated");
  }

  @Override
  public boolean isCurrent() {
    return verticle == null;
  }

  /** Runs code in the context of a verticle. */
  <T> T within(SimVerticle caller, Supplier<T> code) {
    SimVerticle outer = verticle;
    verticle = caller;
    try {
      return code.get();
    } finally {
      verticle = outer;
    }
  }

  @Override
  public void later(Runnable action) {
    tasks.add(action);
    timeline.after(Timeline.MICROS, this::runNext);
  }

  private void runNext() {
    long until = pausedUntil();
    if (timeline.now() >= until) {
      tasks.remove().run();
    } else if (until != FOR_EVER) {
      timeline.at(until, this::runNext);
    }
  }

  @Override
  public Pending after(long millis, Runnable action) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    Runnable due =
        () -> {
          if (!isCancelled.get()) {
            onTimer.run();
            action.run();
          }
        };
    timeline.after(clock.really(Math.max(1, millis) * Timeline.MILLIS), () -> later(due));
    return () -> isCancelled.set(true);
  }

  @Override
  public Scheduler ofCaller() {
    return verticle == null ? this : verticle;
  }

  @Override
  public <T> void dispatch(T item, Handler<T> handler) {
    handler.handle(item);
  }

  @Override
  public boolean hasEnded() {
    return false;
  }

  @Override
  public Pending onEnd(Supplier<Future<?>> action) {
    return Pending.NONE;
  }
}
