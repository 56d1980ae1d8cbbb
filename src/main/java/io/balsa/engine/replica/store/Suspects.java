package io.balsa.engine.replica.store;

import io.balsa.data.Text;
import io.balsa.engine.machine.MachineRun;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the machines that may have made this member's state differ from the others': those that ran
 * between the last hash check that agreed and the first that did not.
 */
final class Suspects {
  private static final Logger LOG = LoggerFactory.getLogger(Suspects.class);

  /** Of one machine, on this member. */
  private static final class Runs {
    private long lastIndex;
    private long thrownIndex;
    private String thrown; // The last refusal by an exception.
  }

  private final Map<String, Runs> machines = new TreeMap<>();
  private boolean differs;
  private String verdict = "";

  void ran(String machine, long index, MachineRun.Outcome outcome) {
    Runs runs = machines.computeIfAbsent(machine, first -> new Runs());
    runs.lastIndex = index;
    if (outcome.thrown() != null) {
      runs.thrownIndex = index;
      runs.thrown = outcome.thrown().getClass().getName();
    }
  }

  /** A hash check has had its verdict, or has found that there is no majority. */
  void judged(boolean differsNow, long agreedIndex) {
    if (differsNow && !differs) {
      verdict =
          machines.entrySet().stream()
              .filter(machine -> machine.getValue().lastIndex > agreedIndex)
              .map(machine -> describe(machine.getKey(), machine.getValue(), agreedIndex))
              .collect(Collectors.joining("; "));
      if (!verdict.isEmpty()) {
        LOG.error("state hashes differ: {}", verdict);
      }
    }
    differs = differsNow;
  }

  private static String describe(String machine, Runs runs, long agreedIndex) {
    return Text.format(
        "machine %s may not be deterministic: it has run since the last agreement at index %d%s",
        machine,
        agreedIndex,
        runs.thrownIndex > agreedIndex
            ? Text.format(", and has thrown %s here at index %d", runs.thrown, runs.thrownIndex)
            : "");
  }

  /** Empty unless the hashes differ and a machine has run. */
  Optional<String> verdict() {
    return differs && !verdict.isEmpty() ? Optional.of(verdict) : Optional.empty();
  }
}
