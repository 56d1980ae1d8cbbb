package io.balsa.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;

/** What the test kit runs: one simulation of an application for each seed, then a second JVM. */
public final class Trial implements BiConsumer<Application, long[]> {
  /** The test kit calls it in a class loader of its own. */
  public Trial() {}

  /**
   * Returns if nothing was found.
   *
   * @throws AssertionError with the cause and the seed
   * @throws IllegalArgumentException if the application's classes cannot be used
   */
  @Override
  public void accept(Application application, long[] seeds) {
    Releases releases = new Releases(application.machine(), application.upgrade());
    try (SecondJvm second = new SecondJvm(application)) {
      long accepted = 0;
      Simulation world = null;
      for (long seed : seeds) {
        world = simulate(application, seed);
        accepted += world.machine.oracle.accepted();
        second.add(seed, world);
      }
      if (accepted == 0) {
        String text = "the machine refused every command" + world.machine.oracle.recent();
        throw failure(text, seeds[seeds.length - 1], null);
      }
      Optional<Replay.Finding> finding =
          application.isDeterministic() ? second.replay() : Optional.empty();
      if (finding.isPresent()) {
        throw failure(finding.get().text() + releases.suspects(), finding.get().seed(), null);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("the simulation was interrupted", e);
    }
  }

  private static Simulation simulate(Application application, long seed)
      throws InterruptedException {
    Watchdog watchdog = new Watchdog();
    Simulation world = Simulation.ofOnly(seed, application, watchdog);
    try {
      return watchdog.guard(
          application.timeout(),
          () -> {
            world.run();
            return world;
          });
    } catch (MachineDefect e) {
      throw failure(e.getMessage(), seed, e.getCause());
    } catch (ExecutionException e) {
      if (e.getCause() instanceof MachineDefect defect) {
        throw failure(defect.getMessage(), seed, defect.getCause());
      }
      String text = "the simulated cluster failed, perhaps by a defect in Balsa: " + e.getCause();
      throw failure(text, seed, e.getCause());
    }
  }

  private static AssertionError failure(String text, long seed, Throwable cause) {
    return new AssertionError(
        "%s\nto reproduce this, replace run(...) with repeat(%sL)".formatted(text, seed), cause);
  }
}
