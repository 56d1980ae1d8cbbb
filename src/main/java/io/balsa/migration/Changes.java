package io.balsa.migration;

import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Hands the responses of one watch from an event loop to the thread that copies them. There is no
 * gap: after the first response that does not fit, it takes no more.
 */
final class Changes {
  private static final int RESPONSES_MAX = 10_000;
  private static final long BYTES_MAX = 64 << 20;
  private static final int EVENTS_PER_POLL = 1_000;

  private final Deque<WatchResponse> responses = new ArrayDeque<>();
  private long bytes;
  private boolean isOver;
  private MigrationException failure; // Null unless the watch broke.

  synchronized void add(WatchResponse response) {
    isOver |= responses.size() >= RESPONSES_MAX || bytes >= BYTES_MAX;
    if (!isOver) {
      responses.add(response);
      bytes += response.getSerializedSize();
    }
    notifyAll();
  }

  /** Ends the watch, unless it has ended before. What has arrived can still be taken. */
  synchronized void fail(MigrationException reason) {
    if (!isOver) {
      isOver = true;
      failure = reason;
      notifyAll();
    }
  }

  /** Ends the watch without a failure. Its reader takes what has arrived, and watches again. */
  synchronized void end() {
    isOver = true;
    notifyAll();
  }

  synchronized boolean isBroken() {
    return failure != null;
  }

  /** Whether all is taken of a watch that was ended, or got too far ahead of its reader. */
  synchronized boolean isOverrun() {
    return isOver && failure == null && responses.isEmpty();
  }

  /**
   * Takes the next responses; the list is empty if none arrives in this time.
   *
   * @throws MigrationException if the watch broke, and all before that is taken
   */
  synchronized List<WatchResponse> poll(long millis)
      throws MigrationException, InterruptedException {
    if (responses.isEmpty() && !isOver) {
      TimeUnit.MILLISECONDS.timedWait(this, millis);
    }
    if (responses.isEmpty() && failure != null) {
      throw failure;
    }
    List<WatchResponse> taken = new ArrayList<>();
    int events = 0;
    while (!responses.isEmpty() && events < EVENTS_PER_POLL) {
      WatchResponse response = responses.remove();
      bytes -= response.getSerializedSize();
      events += response.getEventsCount();
      taken.add(response);
    }
    return taken;
  }
}
