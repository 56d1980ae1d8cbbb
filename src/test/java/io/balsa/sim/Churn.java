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

  static final Application APPLICATION = application(Churn.class, Second.class, true);

  /** Differs between runs, members and deployments, but a seed still repeats it. */
  static final Application ERRATIC = application(Erratic.class, Redeployed.class, false);

  static final Application CLOCKED = application(Clocked.class, null, false);

  private static Application application(
      Class<? extends Churn> machine, Class<? extends Churn> upgrade, boolean isDeterministic) {
    return new Application(
        machine,
        upgrade,
        List.of(),
        random -> random.nextLong(1_000_000),
        random -> random.nextLong(1_000_000),
        Map.of("keys are counted", view -> count(view) == view.scan("v/", String.class).size()),
        Duration.ofMinutes(1),
        isDeterministic);
  }

  /**
   * Keeps state in fields. One process in three refuses half of the commands after their writes.
   */
  static class Erratic extends Churn {
    private long calls;
    private long firstCommand;

    @Override
    public Long apply(Long command, State state) {
      firstCommand = calls == 0 ? command : firstCommand;
      long result = super.apply(command + ++calls / 4, state);
      if (firstCommand % 3 == 0 && command % 2 == 0) {
        throw new IllegalStateException("not in this process");
      }
      return result + calls;
    }
  }

  /** Other code of the same version. */
  static final class Redeployed extends Erratic {
    @Override
    public Long apply(Long command, State state) {
      return -super.apply(command / 2, state);
    }
  }

  /** Reads the real clock, so no seed repeats it. */
  static final class Clocked extends Churn {
    @Override
    public Long apply(Long command, State state) {
      state.put("nanos", System.nanoTime());
      return super.apply(command + System.currentTimeMillis() / 1_000, state);
    }
  }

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
