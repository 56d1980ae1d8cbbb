package io.balsa.migration;

import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.api.etcd.proto.mvccpb.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Hands the responses of one watch from an event loop to the thread that copies them. There is no
 * gap: after the first response that does not fit, it takes no more. Each response that it hands
 * over has whole revisions, although a store may cut a revision into fragments.
 */
final class Changes {
  private static final int RESPONSES_MAX = 10_000;
  private static final long BYTES_MAX = 64 << 20;
  private static final int EVENTS_PER_POLL = 1_000;

  private final long after;
  private final Deque<WatchResponse> responses = new ArrayDeque<>();
  private long bytes;
  private final List<Event> unfinished = new ArrayList<>(); // The newest revision, so far.
  private long unfinishedBytes;
  private boolean isOver;
  private MigrationException failure; // Null unless the watch broke.

  /**
   * @param after events up to this revision are dropped
   */
  Changes(long after) {
    this.after = after;
  }

  synchronized void add(WatchResponse response) {
    isOver |= responses.size() >= RESPONSES_MAX || bytes >= BYTES_MAX;
    if (!isOver) {
      WatchResponse whole = withWholeRevisions(response);
      // A response without events would pass for a progress notification.
      if (whole.getEventsCount() > 0 || response.getEventsCount() == 0) {
        responses.add(whole);
        bytes += whole.getSerializedSize();
      }
      isOver = unfinishedBytes > BYTES_MAX;
    }
    notifyAll();
  }

  /**
   * Holds back the last revision of a fragment, and adds the revision that was held back before.
   */
  private WatchResponse withWholeRevisions(WatchResponse response) {
    WatchResponse.Builder whole = response.toBuilder().clearEvents();
    for (Event event : response.getEventsList()) {
      long revision = event.getKv().getModRevision();
      if (!unfinished.isEmpty() && unfinished.get(0).getKv().getModRevision() != revision) {
        finishRevision(whole);
      }
      if (revision > after) {
        unfinished.add(event);
        unfinishedBytes += event.getSerializedSize();
      }
    }
    if (response.getEventsCount() > 0 && !response.getFragment()) {
      finishRevision(whole);
    }
    return whole.build();
  }

  private void finishRevision(WatchResponse.Builder into) {
    into.addAllEvents(unfinished);
    unfinished.clear();
    unfinishedBytes = 0;
  }

  /** Whether the watch has ended at a revision that does not fit, so that no watch can pass it. */
  synchronized boolean isAtHugeRevision() {
    return unfinishedBytes > BYTES_MAX;
  }

  /** Whether it takes no more responses. */
  synchronized boolean isOver() {
    return isOver;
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

  synchronized boolean isEmpty() {
    return responses.isEmpty();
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
