package io.balsa.engine.membership.join;

import io.balsa.engine.membership.probe.PeerAnswer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Detects seed addresses that do not map one-to-one to instances. The seeds are the addresses at
 * which new instances look for each other. To bootstrap a cluster safely, each instance must see
 * all the others there.
 *
 * <p>This class compares which new instance responds at each address in successive probe rounds. If
 * instances take turns at one address, that address is shared, as with a load balancer. If
 * addresses keep vanishing and returning, DNS is listing only some of the instances at a time.
 */
final class SeedAnomalies {
  private static final long MEMORY_NANOS = 60_000_000_000L;

  private record Sighting(String url, long run) implements Comparable<Sighting> {
    @Override
    public int compareTo(Sighting other) {
      return url.equals(other.url) ? Long.compare(run, other.run) : url.compareTo(other.url);
    }
  }

  private record Absence(long sinceNanos, boolean wasReplaced) {}

  private final Map<Sighting, Absence> absent = new TreeMap<>();
  private Map<String, Long> last = Map.of();
  private String sharedUrl = "";
  private long sharedNanos;
  private int returns; // Counts addresses that dropped out of the seeds and came back.
  private long returnedNanos;

  /**
   * Records the responses of one probe round.
   *
   * @param runs the random run ID of each process that responded, by URL
   */
  void recordRound(Map<String, PeerAnswer> answers, Map<String, Long> runs, long nowNanos) {
    absent.values().removeIf(absence -> nowNanos - absence.sinceNanos() > MEMORY_NANOS);
    sharedUrl = nowNanos - sharedNanos > MEMORY_NANOS ? "" : sharedUrl;
    returns = nowNanos - returnedNanos > MEMORY_NANOS ? 0 : returns;
    last.forEach(
        (url, run) -> {
          boolean isReplaced = runs.containsKey(url) && !runs.get(url).equals(run);
          if (isReplaced || !answers.containsKey(url)) {
            absent.put(new Sighting(url, run), new Absence(nowNanos, isReplaced));
          }
        });
    runs.forEach(
        (url, run) -> {
          Absence over = absent.remove(new Sighting(url, run));
          // A restart cannot explain this, because it never brings an earlier run ID back.
          if (over != null && over.wasReplaced()) {
            sharedUrl = url;
            sharedNanos = nowNanos;
          } else if (over != null) {
            returns++;
            returnedNanos = nowNanos;
          }
        });
    last = runs;
  }

  /**
   * Returns an address that leads to several instances in turn, which makes counting them
   * impossible.
   */
  Optional<String> sharedUrl() {
    return Optional.of(sharedUrl).filter(url -> !url.isEmpty());
  }

  /**
   * Returns whether running instances keep dropping out of the seeds. A few such events are
   * tolerated, because DNS caches of different ages cause them too.
   */
  boolean areAnswersPartial() {
    return returns >= 3;
  }
}
