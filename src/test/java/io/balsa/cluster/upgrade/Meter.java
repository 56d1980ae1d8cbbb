package io.balsa.cluster.upgrade;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/**
 * The state machine of the {@link RecordedCluster}s. Its readings contain the time and a random
 * number, so a replay that differs from the original run stores other values.
 *
 * <p>Do not change its behaviour: the recorded logs of release 0.3.0 contain its commands.
 */
public class Meter implements Machine<Meter.Command, Long> {
  /** What a client or a timer asks of the meter. */
  public sealed interface Command {}

  /** Adds to the sum. With a negative amount, the command never returns. */
  public record Add(long amount) implements Command {}

  /** Sets a timer that adds to the sum. */
  public record AddLater(long amount, long delaySeconds) implements Command {}

  /** The stored value. */
  public record Reading(long sum, Instant at, int draw) {}

  @Override
  public MachineType<Command, Long> type() {
    return MachineType.of("meter", Command.class, Long.class);
  }

  @Override
  @SuppressWarnings("LoopConditionChecker") // A negative amount never returns.
  public Long apply(Command command, State state) {
    long sum = query(command, state);
    if (command instanceof AddLater later) {
      Duration delay = Duration.ofSeconds(later.delaySeconds());
      state.schedule("add-" + later.amount(), delay, new Add(later.amount()));
      return sum;
    }
    long amount = ((Add) command).amount();
    while (amount < 0) {
      Thread.interrupted();
      LockSupport.park();
    }
    state.put("reading", new Reading(sum + amount, state.now(), state.random().nextInt()));
    return sum + amount;
  }

  @Override
  public Long query(Command ignored, View view) {
    return view.get("reading", Reading.class).map(Reading::sum).orElse(0L);
  }
}
