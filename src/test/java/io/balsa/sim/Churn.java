package io.balsa.sim;

import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The machine of Balsa's own simulations: it uses all that a machine can, and counts its keys. */
class Churn implements Machine<Long, Long> {
  private static final MachineType<Long, Long> TYPE =
      MachineType.of("churn", Long.class, Long.class);
  private static final int KEYS = 12;

  static final Application APPLICATION =
      new Application(
          Churn.class,
          Second.class,
          List.of(),
          random -> random.nextLong(1_000_000),
          random -> random.nextLong(1_000_000),
          Map.of("keys are counted", view -> count(view) == view.scan("v/", String.class).size()),
          Duration.ofMinutes(1));

  /** Its version is in every value. */
  static final class Second extends Churn {
    @Override
    public int version() {
      return 2;
    }
  }

  @Override
  public MachineType<Long, Long> type() {
    return TYPE;
  }

  @Override
  public Long apply(Long command, State state) {
    String key = key(command);
    long others = count(state) - (state.get(key, String.class).isPresent() ? 1 : 0);
    int choice = state.random().nextInt(10);
    if (choice < 3) {
      state.delete(key);
      state.put("count", others);
    } else {
      int length = state.random().nextInt(choice == 3 ? 10_000 : 20);
      state.put(key, version() + " " + state.now() + "x".repeat(length));
      state.put("count", others + 1);
    }
    if (choice % 3 == 0) {
      state.schedule(key, Duration.ofMillis(state.random().nextInt(3_000)), command + 1);
    } else if (choice == 1) {
      state.cancel(key);
    }
    return query(state.random().nextLong(1_000_000), state);
  }

  @Override
  public Long query(Long query, View view) {
    Map<String, String> page = view.scan("v/", key(query), 3, String.class);
    if (page.isEmpty() && query % 2 == 0) {
      throw new IllegalStateException("nothing after " + key(query));
    }
    return (long) page.toString().hashCode();
  }

  private static String key(long number) {
    return "v/" + number % KEYS;
  }

  private static long count(View view) {
    return view.get("count", Long.class).orElse(0L);
  }
}
