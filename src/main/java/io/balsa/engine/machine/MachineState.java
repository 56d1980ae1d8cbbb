package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.machine.Codec;
import io.balsa.machine.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** What a command changes: values, timers and the machine's clock. All of them are keys. */
final class MachineState extends MachineView implements State {
  private final long proposedMillis;
  private final long seed;
  private final boolean isLogged;
  private final Codec.ValueConverter values;
  private final SortedMap<Bytes, Long> delays = new TreeMap<>(); // Of its timers, by due key.
  private final List<Bytes> obsolete = new ArrayList<>(); // Keys of a TimerAhead.
  private Bytes firing; // The name of the timer that sent the command; null for a client.
  private long earliestMillis; // That now() may return.
  private Instant time; // Null until it is needed: most commands need no clock.
  private Random random;

  /** For a client's command. */
  MachineState(Program<?, ?> program, Attempt attempt, long millis, long seed) {
    super(program, attempt);
    this.proposedMillis = millis;
    this.seed = seed;
    this.isLogged = program.isLogged();
    this.values = type.codec().newValueConverter();
  }

  /**
   * For a timer's command.
   *
   * @param ahead null for an ordinary timer
   */
  MachineState(Program<?, ?> program, Attempt attempt, Task.Timer timer, TimerAhead ahead) {
    this(program, attempt, timer.millis(), timer.seed());
    firing = keys.timerOf(timer.due());
    if (ahead != null) {
      earliestMillis = ahead.endMillis();
      obsolete.add(keys.ahead(timer.due()));
    }
  }

  @Override
  public Optional<String> timer() {
    return Optional.ofNullable(firing).map(MachineView::string);
  }

  @Override
  <T> T convert(String key, byte[] value, Class<T> valueType) {
    return values.decode(key, value, valueType);
  }

  @Override
  public void put(String key, Object value) {
    Checks.argument(value != null, "value of %s: null, expected a value or a call of delete", key);
    attempt.put(
        keys.data(key(key, "key")), encode("the value of ", key, () -> values.encode(key, value)));
  }

  @Override
  public void delete(String key) {
    attempt.delete(keys.data(key(key, "key")));
    values.delete(key);
  }

  /** A timer advances the time only if its command asks, so that a leader's clock can catch up. */
  @Override
  public Instant now() {
    attempt.checkOpen();
    advanceTo(Math.max(proposedMillis, earliestMillis));
    return time;
  }

  /** Returns the machine's time, which never goes back. */
  private long advanceTo(long millis) {
    if (time == null) {
      time = Instant.ofEpochMilli(millis(attempt.get(keys.clock())));
    }
    if (millis > time.toEpochMilli()) {
      attempt.put(keys.clock(), text(millis));
      time = Instant.ofEpochMilli(millis);
    }
    return time.toEpochMilli();
  }

  @Override
  public Random random() {
    attempt.checkOpen();
    if (random == null) {
      random = new Random(seed); // The JDK specifies its algorithms.
    }
    return random;
  }

  @Override
  public void schedule(String name, Duration delay, Object command) {
    Checks.argument(
        !delay.isNegative() && delay.compareTo(MachineLimits.DELAY) <= 0,
        "delay: found %s, expected zero to 100 years",
        delay);
    Checks.argument(
        type.commands().isInstance(command),
        "command of timer %s: found %s, expected a %s",
        name,
        command == null ? null : command.getClass().getName(),
        type.commands().getName());
    Bytes encoded = encode("the command of timer ", name, () -> type.codec().encodeValue(command));
    Bytes timer = key(name, "timer name");
    long delayMillis = delay.plusNanos(999_999).toMillis();
    long timeMillis = advanceTo(proposedMillis);
    boolean isAhead = !isLogged && timeMillis - proposedMillis > TimerAhead.SKEW_MILLIS_MAX;
    long dueMillis = (isAhead ? proposedMillis : timeMillis) + delayMillis;
    Bytes due = keys.due(dueMillis, timer);
    cancel(name);
    attempt.put(keys.timer(timer), text(dueMillis));
    attempt.put(due, encoded);
    delays.put(due, delayMillis);
  }

  /**
   * The code has returned, and the machine's time is final. Stages the keys of each {@link
   * TimerAhead}, which do not count against the command's limits.
   */
  void finish() {
    try {
      values.finish();
    } catch (RuntimeException e) {
      throw attempt.codecFailed("the command's writes cannot be stored", e);
    }
    obsolete.forEach(attempt.writes()::delete);
    delays.forEach(
        (due, delayMillis) -> {
          TimerAhead ahead = new TimerAhead(time.toEpochMilli(), time.toEpochMilli() + delayMillis);
          if (ahead.endMillis() > keys.millisOf(due)) {
            attempt.writes().put(keys.ahead(due), ahead.encode());
          }
        });
  }

  @Override
  public void cancel(String name) {
    Bytes timer = key(name, "timer name");
    Bytes dueMillis = attempt.get(keys.timer(timer));
    if (dueMillis != null) {
      Bytes due = keys.due(millis(dueMillis), timer);
      attempt.delete(keys.timer(timer));
      attempt.delete(due);
      delays.remove(due);
      if (attempt.contains(keys.ahead(due))) {
        obsolete.add(keys.ahead(due));
      }
    } else if (attempt.contains(keys.parked(timer))) {
      attempt.delete(keys.parked(timer));
      attempt.delete(keys.parkedCommand(timer));
    }
  }

  private Bytes encode(String what, String name, Supplier<byte[]> encoder) {
    try {
      return Bytes.copyOf(encoder.get());
    } catch (RuntimeException e) {
      throw attempt.codecFailed(what + name + " cannot be encoded", e);
    }
  }

  private static long millis(Bytes text) {
    return text == null ? 0 : Long.parseLong(text.toString());
  }

  static Bytes text(long millis) {
    return Bytes.utf8(Long.toString(millis));
  }
}
