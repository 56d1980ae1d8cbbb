package io.balsa.cli;

import io.balsa.data.Bytes;
import io.balsa.data.Text;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reads the events of {@code /v1/watch}. When its member is gone, silent or cut off from the
 * cluster, it continues at any member, without gap or repeat.
 */
final class WatchReader {
  private static final String ALIVE_MILLIS = "2000";
  private static final Duration SILENCE = Duration.ofSeconds(6);
  // Members of earlier releases give no signs of life, but report progress every 10 s.
  private static final Duration SILENCE_OF_OLD_MEMBER = Duration.ofSeconds(30);
  private static final int UNAUTHORIZED = 401;

  private static final long RETRY_MILLIS = 500;

  private final ClusterClient cluster;
  private final Bytes key;
  private final String query;
  private final Consumer<String> onLoss;
  private long next; // The first revision that was not received yet.
  private boolean wasOpened;
  private boolean isLost;
  private Duration silence = SILENCE;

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
      InputStream events =
          cluster.stream(
              "/v1/watch?" + query + "&from=" + next,
              null,
              silence,
              "Balsa-Alive-Ms",
              ALIVE_MILLIS);
      wasOpened = true;
      return read(events, sink);
    } catch (IOException e) {
      reason =
          UsageText.oneLine(
              String.valueOf(
                  (e.getCause() instanceof HttpTimeoutException late ? late : e).getMessage()));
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
    silence = SILENCE;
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

  /**
   * Reads one connection to its end.
   *
   * @return as {@link Attempts.Attempt#run}
   * @throws IOException if the watch has to continue elsewhere
   */
  private long read(InputStream events, Sink sink) throws IOException, CommandException {
    boolean isFirst = true;
    try (events) {
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(events, StandardCharsets.UTF_8));
      Map<String, String> event = new HashMap<>();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        int colon = line.indexOf(": ");
        if (colon > 0) {
          event.put(line.substring(0, colon), line.substring(colon + 2));
        } else if (!event.isEmpty()) { // Complete only with the empty line behind it.
          String type = event.get("event");
          if (isFirst && !type.equals("alive") && silence.equals(SILENCE)) {
            silence = SILENCE_OF_OLD_MEMBER;
            return 0;
          }
          isFirst = false;
          if (!take(type, new JsonObject(event.get("data")), sink)) {
            return Attempts.DONE;
          }
          isLost &= type.equals("alive");
          if (event.containsKey("id")) {
            next = Math.max(next, Long.parseLong(event.get("id")) + 1);
          }
          event.clear();
        }
      }
      throw new IOException("the member has ended the watch");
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
      case "ended" -> throw new IOException(SafeText.line(data.getString("reason")));
      case "denied" -> {
        if (data.getInteger("status") == UNAUTHORIZED) {
          throw new IOException("the token has ended"); // The next attempt logs in anew.
        }
        throw CommandException.refused(data.getString("detail"), data.getString("kind"));
      }
      default -> {
        return true; // Progress, a sign of life, or an event of a later release.
      }
    }
  }
}
