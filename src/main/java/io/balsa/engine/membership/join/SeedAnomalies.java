package io.balsa.engine.membership.join;

import io.balsa.engine.membership.probe.PeerAnswer;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Notices seeds that do not give one address for each instance, by the empty ones that answer. */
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
  private int returns; // Of addresses that the seeds had dropped.
  private long returnedNanos;

  /**
   * Takes a round.
   *
   * @param runs of the processes that have answered, by URL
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
          if (over != null && over.wasReplaced()) { // A restart never brings a run back.
            sharedUrl = url;
            sharedNanos = nowNanos;
          } else if (over != null) {
            returns++;
            returnedNanos = nowNanos;
          }
        });
    last = runs;
  }

  /** An address that leads to several instances in turn, so that none can count them. */
  Optional<String> sharedUrl() {
    return Optional.of(sharedUrl).filter(url -> !url.isEmpty());
  }

  /** Whether running instances keep leaving the seeds. Caches of different ages explain a few. */
  boolean areAnswersPartial() {
    return returns >= 3;
  }
}
