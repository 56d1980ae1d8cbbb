package io.balsa.cli;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reads the events of {@code /v1/watch}. After a lost connection it continues at any member,
 * without gap or repeat.
 */
final class WatchReader {
  // Members send something every 10 s.
  private static final long SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
  private static final int UNAUTHORIZED = 401;
  private static final long CHECK_MILLIS = 5_000;
  private static final long RETRY_MILLIS = 500;

  private final ClusterClient cluster;
  private final Bytes key;
  private final String query;
  private final Consumer<String> onLoss;
  private long next; // The first revision that was not received yet.
  private boolean wasOpened;
  private boolean isLost;
  private volatile long heardNanos;

  /** Takes events in the order of their revisions. */
  interface Sink {
    /**
     * One revision.
     *
     * @return whether to go on
     */
    boolean take(JsonObject event);
  }

  /**
   * A watch that is not open yet.
   *
   * @param key one that is watched, or begins like those
   * @param query the parameters of the watch but for its begin
   * @param from first revision to read; 0 for all after this call
   * @param onLoss gets the reason when a connection is lost, once until there is another
   */
  WatchReader(ClusterClient cluster, Bytes key, String query, long from, Consumer<String> onLoss) {
    this.cluster = cluster;
    this.key = key;
    this.query = query;
    this.next = from;
    this.onLoss = onLoss;
  }

  /**
   * Reads until {@code sink} has enough.
   *
   * @throws CommandException if the watch cannot be opened, or cannot continue without a gap
   */
  void read(Sink sink) throws CommandException, InterruptedException {
    Attempts.run(() -> connect(sink));
  }

  private long connect(Sink sink) throws CommandException, InterruptedException {
    String reason;
    try {
      checkRevision();
      InputStream events = cluster.stream("/v1/watch?" + query + "&from=" + next, null);
      wasOpened = true;
      isLost = false;
      if (!read(events, sink)) {
        return Attempts.DONE;
      }
      reason = "the member has ended the watch";
    } catch (IOException e) {
      reason = UsageText.oneLine(String.valueOf(e.getMessage()));
    } catch (CommandException e) {
      if (!wasOpened || !e.isTemporary()) {
        throw e;
      }
      reason = e.getMessage();
    }
    if (!isLost) {
      isLost = true;
      onLoss.accept(reason);
    }
    cluster.reconnect();
    return RETRY_MILLIS;
  }

  /**
   * Turns "from now on" into a revision, so that the watch can resume before its first event. Also
   * finds a cluster that was restored to an earlier state, which would send nothing for long.
   */
  private void checkRevision() throws CommandException, InterruptedException {
    RangeReader store = new RangeReader();
    JsonObject one =
        new JsonObject()
            .put("key", Base64.getEncoder().encodeToString(key.toArray()))
            .put("keys_only", true);
    cluster.read(one, store, item -> {});
    if (next == 0) {
      next = store.revision() + 1;
    } else if (next > store.revision() + 1) {
      throw CommandException.unmet(
          Text.format(
              "revision %d is in the future: the cluster is at %d. Was it restored?",
              next, store.revision()),
          "future-revision");
    }
  }

  /** Reads one connection to its end; false if the sink has enough. */
  private boolean read(InputStream events, Sink sink) throws IOException, CommandException {
    Timer timer = new Timer("balsa-watch", true);
    heardNanos = System.nanoTime();
    timer.schedule(new SilenceCheck(events), CHECK_MILLIS, CHECK_MILLIS);
    try (events) {
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
      Map<String, String> event = new HashMap<>();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        heardNanos = System.nanoTime();
        int colon = line.indexOf(": ");
        if (colon > 0) {
          event.put(line.substring(0, colon), line.substring(colon + 2));
        } else if (!event.isEmpty()) { // Complete only with the empty line behind it.
          if (!take(event.get("event"), new JsonObject(event.get("data")), sink)) {
            return false;
          }
          if (event.containsKey("id")) {
            next = Math.max(next, Long.parseLong(event.get("id")) + 1);
          }
          event.clear();
        }
      }
      return true;
    } finally {
      timer.cancel();
    }
  }

  private boolean take(String type, JsonObject data, Sink sink)
      throws CommandException, IOException {
    switch (type) {
      case "change" -> {
        return sink.take(data);
      }
      case "compacted" ->
          throw CommandException.unmet(
              Text.format(
                  "the changes from revision %d on are gone, all up to %d are compacted: read the keys again",
                  next, data.getLong("compactRevision")),
              "compacted");
      case "slow" -> {
        next = data.getLong("resumeFrom");
        throw new IOException("the output is read too slowly");
      }
      case "denied" -> {
        if (data.getInteger("status") == UNAUTHORIZED) {
          throw new IOException("the token has ended"); // The next attempt logs in anew.
        }
        throw CommandException.refused(data.getString("detail"), data.getString("kind"));
      }
      default -> {
        return true; // Progress, or an event of a later release.
      }
    }
  }

  /** Ends a connection that has died without a word. */
  private final class SilenceCheck extends TimerTask {
    private final InputStream events; // Not a reader: it is locked while it waits for a line.

    SilenceCheck(InputStream events) {
      this.events = events;
    }

    @Override
    public void run() {
      if (System.nanoTime() - heardNanos > SILENCE_NANOS_MAX) {
        try {
          events.close();
        } catch (IOException e) {
          // The reader notices.
        }
      }
    }
  }
}
