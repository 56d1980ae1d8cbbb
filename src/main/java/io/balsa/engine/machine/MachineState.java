package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.machine.State;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;

/** What a command changes: values, timers and the machine's clock. All of them are keys. */
final class MachineState extends MachineView implements State {
  private final long proposedMillis;
  private final long seed;
  private final Bytes firing; // The name of the timer that sent the command; null for a client.
  private Instant now; // Null until it is asked for: most commands need no clock.
  private Random random;

  MachineState(Program<?, ?> program, Attempt attempt, long millis, long seed, Bytes firing) {
    super(program, attempt);
    this.proposedMillis = millis;
    this.seed = seed;
    this.firing = firing;
  }

  @Override
  public Optional<String> timer() {
    return Optional.ofNullable(firing).map(MachineView::string);
  }

  @Override
  public void put(String key, Object value) {
    Checks.argument(value != null, "value of %s: null, expected a value or a call of delete", key);
    attempt.put(keys.data(key(key, "key")), encode("the value of ", key, value));
  }

  @Override
  public void delete(String key) {
    attempt.delete(keys.data(key(key, "key")));
  }

  @Override
  public Instant now() {
    attempt.checkOpen();
    if (now == null) {
      long lastMillis = millis(attempt.get(keys.clock()));
      if (proposedMillis > lastMillis) {
        attempt.put(keys.clock(), text(proposedMillis));
      }
      now = Instant.ofEpochMilli(Math.max(proposedMillis, lastMillis));
    }
    return now;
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
    Bytes encoded = encode("the command of timer ", name, command);
    Bytes timer = key(name, "timer name");
    long dueMillis = now().toEpochMilli() + delay.plusNanos(999_999).toMillis();
    cancel(name);
    attempt.put(keys.timer(timer), text(dueMillis));
    attempt.put(keys.due(dueMillis, timer), encoded);
  }

  @Override
  public void cancel(String name) {
    Bytes timer = key(name, "timer name");
    Bytes due = attempt.get(keys.timer(timer));
    if (due != null) {
      attempt.delete(keys.timer(timer));
      attempt.delete(keys.due(millis(due), timer));
    } else if (attempt.contains(keys.parked(timer))) {
      attempt.delete(keys.parked(timer));
      attempt.delete(keys.parkedCommand(timer));
    }
  }

  private Bytes encode(String what, String name, Object value) {
    try {
      return Bytes.copyOf(type.codec().encodeValue(value));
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
