package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * In the {@link SecondJvm}: applies the committed entries of each run, runs the command of each
 * outcome again, and compares the effects.
 */
final class Replay {
  /** A {@link Header}, the {@link Log}s, and null. */
  static final String INPUT = "input";

  /** A {@link Finding}, or null. */
  static final String OUTPUT = "output";

  /**
   * @param upgrade null for none
   */
  record Header(String machine, String upgrade, Duration timeout) implements Serializable {}

  /**
   * @param execution in the first JVM; null unless the entry is the outcome of one
   */
  record Step(long term, EntryType type, byte[] data, Execution execution)
      implements Serializable {}

  record Log(long seed, int founders, List<Step> steps) implements Serializable {}

  record Finding(long seed, String text) implements Serializable {}

  private final Watchdog watchdog = new Watchdog();
  private volatile long seed;

  private Replay() {}

  static void run(String folder) throws Exception {
    try (ObjectInputStream in =
            new ObjectInputStream(
                new BufferedInputStream(Files.newInputStream(Path.of(folder, INPUT))));
        ObjectOutputStream out =
            new ObjectOutputStream(Files.newOutputStream(Path.of(folder, OUTPUT)))) {
      out.writeObject(new Replay().find((Header) in.readObject(), in));
    }
  }

  private Finding find(Header header, ObjectInputStream logs)
      throws InterruptedException, ExecutionException {
    try {
      return watchdog.guard(header.timeout(), () -> compareAll(header, logs));
    } catch (MachineDefect e) {
      return new Finding(seed, "in a second JVM, " + e.getMessage());
    }
  }

  private Finding compareAll(Header header, ObjectInputStream logs)
      throws IOException, ClassNotFoundException {
    Releases releases =
        new Releases(
            Class.forName(header.machine()),
            header.upgrade() == null ? null : Class.forName(header.upgrade()));
    for (Log log; (log = (Log) logs.readObject()) != null; ) {
      seed = log.seed();
      Optional<String> difference = compare(log, releases);
      if (difference.isPresent()) {
        return new Finding(seed, difference.get());
      }
    }
    return null;
  }

  private Optional<String> compare(Log log, Releases releases) {
    EngineInsight.State state = EngineInsight.genesis(Simulation.founders(log.founders()));
    for (Step step : log.steps()) {
      if (step.execution() != null) {
        MachineRun run = step.execution().again(releases, state.store());
        watchdog.execute(run);
        run.close();
        Optional<String> difference =
            step.execution().effect().difference(Effect.of(run), "in a second JVM");
        if (difference.isPresent()) {
          return Optional.of(
              "%s is not deterministic: %s\nthat JVM has another order of Set.of and Map.of, other identity hash codes, and another locale and time zone"
                  .formatted(run, difference.get()));
        }
      }
      long index = state.appliedIndex() + 1;
      state.apply(new Entry(step.term(), index, step.type(), Bytes.wrap(step.data())));
    }
    return Optional.empty();
  }
}
