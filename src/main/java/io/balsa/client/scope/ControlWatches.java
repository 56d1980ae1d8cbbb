package io.balsa.client.scope;

import io.balsa.client.Change;
import io.balsa.client.ErrorKinds;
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
 * <p>Members before release 0.8.0 refuse the filter. The first few jobs then get a watch each, and
 * all further jobs share an unfiltered watch on the prefix, because a member serves only a limited
 * number of watches.
 *
 * <p>The client's user may lack permission to read all those keys. Jobs then get separate watches
 * up to a higher limit, and the remaining jobs get none. A job without a watch still notices a
 * command, because it also reads its keys periodically.
 *
 * <p>While the members have no room for a watch, the jobs without one read their keys more often.
 *
 * <p>A refusal expires, because the member may be upgraded or the user may gain the permission.
 * Each job then moves to the filtered watch when it next reads its keys. If that watch is refused
 * again, only the jobs that have moved need to reread their keys.
 *
 * <p>This class must be used only on the client's scheduler.
 */
final class ControlWatches {
  private static final int OWN_WATCHES = 4;
  // Limits the watches of a user that may not open the shared watch. The member's remaining watches
  // are left to the application.
  private static final int OWN_WATCHES_MAX = 100;
  private static final long RETRY_MILLIS = 10_000;
  private static final long FILTER_RETRY_MILLIS = 60_000;
  private static final Target ALL_KEYS = new Target(RecipeKeys.JOBS, null, null);
  private static final Target ALL_CONTROLS =
      new Target(RecipeKeys.JOBS, "/" + JobKeys.CONTROL, null);

  /** What one watch covers. A component is null if the watch does not set that option. */
  private record Target(String prefix, String suffix, String key) {
    static Target ofKey(String key) {
      return new Target(null, null, key);
    }

    boolean isShared() {
      return key == null;
    }

    WatchOptions options() {
      return isShared()
          ? WatchOptions.ofPrefix(prefix).setSuffix(suffix == null ? null : Buffer.buffer(suffix))
          : WatchOptions.ofKey(key);
    }
  }

  private final Watches watches;
  private final Scheduler scheduler;
  private final Map<Target, Feed> feeds = new LinkedHashMap<>();
  private Deadline sharedDenial;
  private Deadline filterRefusal;

  ControlWatches(Watches watches) {
    this.watches = watches;
    this.scheduler = watches.channel().scheduler();
    this.sharedDenial = Deadline.in(0, scheduler);
    this.filterRefusal = Deadline.in(0, scheduler);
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
      if (sharedDenial.hasPassed() && filterRefusal.hasPassed()) {
        moveTo(ALL_CONTROLS, revision);
      } else if (feed == null && sharedDenial.hasPassed() && feeds.size() >= OWN_WATCHES) {
        moveTo(ALL_KEYS, revision);
      } else if (feed == null && feeds.size() < OWN_WATCHES_MAX) {
        moveTo(Target.ofKey(key), revision);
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
        String key = change.key().toString();
        if (key.endsWith(JobKeys.CONTROL)) {
          passedRevision = event.revision();
          List.copyOf(listeners.getOrDefault(key, List.of()))
              .forEach(listener -> listener.wake.run());
        }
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
      boolean isFilterRefused =
          target.equals(ALL_CONTROLS) && ClientErrors.is(failure, ErrorKinds.INVALID);
      if (isFilterRefused) {
        filterRefusal = Deadline.in(FILTER_RETRY_MILLIS, scheduler);
      }
      boolean fallsBack = isDenied || isFilterRefused;
      for (Listener listener : listeners.values().stream().flatMap(List::stream).toList()) {
        listener.feed = null;
        listener.nextTry = Deadline.in(failure == null || fallsBack ? 0 : RETRY_MILLIS, scheduler);
        listener.wake.run();
      }
    }
  }
}
