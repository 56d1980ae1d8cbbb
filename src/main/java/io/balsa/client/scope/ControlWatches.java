package io.balsa.client.scope;

import io.balsa.client.Change;
import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.core.Scheduler;
import io.balsa.client.job.JobKeys;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.client.watch.DeletionWatch;
import io.balsa.client.watch.Watches;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Wakes a client's scheduled jobs when an operator pauses, resumes or triggers them. It does so by
 * watching each job's key {@code control}, which stores those commands.
 *
 * <p>Normally all jobs share one watch on the prefix {@code balsa/job/}, which the member filters
 * to the keys that end with {@code /control}. Runs therefore cause no traffic on that watch.
 *
 * <p>The client's user may lack permission to read all those keys. Jobs then get separate watches
 * up to a limit, and the remaining jobs get none. A job without a watch still notices a command,
 * because it also reads its keys periodically.
 *
 * <p>While the members have no room for a watch, the jobs without one read their keys more often.
 *
 * <p>A refusal expires, because the user may gain the permission. Each job then moves to the shared
 * watch when it next reads its keys. If that watch is refused again, only the jobs that have moved
 * need to reread their keys.
 *
 * <p>This class must be used only on the client's scheduler.
 */
final class ControlWatches {
  // Limits the watches of a user that may not open the shared watch. The member's remaining watches
  // are left to the application.
  private static final int OWN_WATCHES_MAX = 100;
  private static final long RETRY_MILLIS = 10_000;
  private static final Target ALL_CONTROLS = new Target(null);

  /** What one watch covers: one job's control key, or those of all jobs if the key is null. */
  private record Target(String key) {
    boolean isShared() {
      return key == null;
    }

    WatchOptions options() {
      return isShared()
          ? WatchOptions.ofPrefix(RecipeKeys.JOBS).setSuffix(Buffer.buffer("/" + JobKeys.CONTROL))
          : WatchOptions.ofKey(key);
    }
  }

  private final Watches watches;
  private final Scheduler scheduler;
  private final Map<Target, Feed> feeds = new LinkedHashMap<>();
  private Deadline sharedDenial;

  ControlWatches(Watches watches) {
    this.watches = watches;
    this.scheduler = watches.channel().scheduler();
    this.sharedDenial = Deadline.in(0, scheduler);
  }

  /**
   * Returns a listener that watches nothing until its job has read its keys. May be called from any
   * thread.
   */
  Listener listener(String key, Runnable wake) {
    return new Listener(key, wake);
  }

  /** Subscribes one scheduled job to changes of its control key. */
  final class Listener {
    private final String key;
    private final Runnable wake;
    private Feed feed; // Null while no watch covers the key.
    private boolean isPolling;
    private Deadline nextTry = Deadline.in(0, scheduler);

    private Listener(String key, Runnable wake) {
      this.key = key;
      this.wake = wake;
    }

    /** Makes sure that any change after this revision wakes the routine. */
    void watchAfter(long revision) {
      isPolling = feed == null && watches.mustPoll();
      if (isPolling || !nextTry.hasPassed()) {
        return;
      }
      if (sharedDenial.hasPassed()) {
        moveTo(ALL_CONTROLS, revision);
      } else if (feed == null && feeds.size() < OWN_WATCHES_MAX) {
        moveTo(new Target(key), revision);
      }
    }

    /** Returns whether the job has no watch because the members have no room for one. */
    boolean isPolling() {
      return isPolling;
    }

    private void moveTo(Target target, long revision) {
      if (feed != null && feed.target.equals(target)) {
        return;
      }
      close();
      feed = feeds.computeIfAbsent(target, absent -> new Feed(target, revision));
      feed.listeners.computeIfAbsent(key, first -> new ArrayList<>(1)).add(this);
      if (revision < feed.passedRevision) {
        wake.run();
      }
    }

    void close() {
      if (feed != null) {
        feed.remove(this);
        feed = null;
      }
    }
  }

  /** One watch, and the listeners that it serves. */
  private final class Feed {
    private final Target target;
    private final Map<String, List<Listener>> listeners = new LinkedHashMap<>();
    private final DeletionWatch watch;
    private long passedRevision; // A new listener may have missed a command up to this revision.

    Feed(Target target, long revision) {
      this.target = target;
      this.passedRevision = revision;
      this.watch = DeletionWatch.following(watches, target.options(), revision + 1, this::dispatch);
      watch.deleted().onComplete(how -> scheduler.later(() -> ended(how.cause())));
    }

    private void dispatch(WatchEvent event) {
      for (Change change : event.changes()) {
        passedRevision = event.revision();
        String key = change.key().toString();
        List.copyOf(listeners.getOrDefault(key, List.of()))
            .forEach(listener -> listener.wake.run());
      }
    }

    void remove(Listener listener) {
      listeners.get(listener.key).remove(listener);
      listeners.remove(listener.key, List.of());
      if (listeners.isEmpty()) {
        feeds.remove(target, this);
        watch.cancel();
      }
    }

    /**
     * Wakes all listeners when the watch ends, so that each job rereads its keys and watches again.
     * The failure is null after a compaction, or if the members have no room for the watch.
     */
    private void ended(Throwable failure) {
      feeds.remove(target, this);
      boolean isDenied = target.isShared() && ClientErrors.isDenied(failure);
      if (isDenied) {
        sharedDenial = Deadline.in(JobKeys.DENIAL_MILLIS, scheduler);
      }
      for (Listener listener : listeners.values().stream().flatMap(List::stream).toList()) {
        listener.feed = null;
        listener.nextTry = Deadline.in(failure == null || isDenied ? 0 : RETRY_MILLIS, scheduler);
        listener.wake.run();
      }
    }
  }
}
