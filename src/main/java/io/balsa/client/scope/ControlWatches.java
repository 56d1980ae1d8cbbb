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
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Wakes a client's scheduled jobs when an operator pauses, resumes or triggers them. It does so by
 * watching each job's key {@code control}, which stores those commands.
 *
 * <p>A separate watch for each job would cause the least traffic, because that key changes only
 * with a command. But a member serves only a limited number of watches. The first few jobs
 * therefore get a watch each, and all further jobs share one watch on the keys of all jobs.
 *
 * <p>The client's user may lack permission to read all those keys. Jobs then get separate watches
 * up to a higher limit, and the remaining jobs get none. A job without a watch still notices a
 * command, because it also reads its keys periodically.
 *
 * <p>This class must be used only on the client's scheduler.
 */
final class ControlWatches {
  private static final int OWN_WATCHES = 4;
  // Limits the watches of a user that may not open the shared watch. The member's remaining watches
  // are left to the application.
  private static final int OWN_WATCHES_MAX = 100;
  private static final long RETRY_MILLIS = 10_000;

  private final Watches watches;
  private final Scheduler scheduler;
  private final Map<String, Feed> feeds = new LinkedHashMap<>(); // By the watched key or prefix.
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
    private Deadline nextTry = Deadline.in(0, scheduler);

    private Listener(String key, Runnable wake) {
      this.key = key;
      this.wake = wake;
    }

    /** Makes sure that any change after this revision wakes the routine. */
    void watchAfter(long revision) {
      boolean shares = feeds.size() >= OWN_WATCHES && sharedDenial.hasPassed();
      if (feed != null || !nextTry.hasPassed() || (!shares && feeds.size() >= OWN_WATCHES_MAX)) {
        return;
      }
      feed =
          feeds.computeIfAbsent(
              shares ? RecipeKeys.JOBS : key, watched -> new Feed(watched, revision));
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
    private final String watched;
    private final Map<String, List<Listener>> listeners = new LinkedHashMap<>();
    private final DeletionWatch watch;
    private long passedRevision; // A new listener may have missed a command up to this revision.

    Feed(String watched, long revision) {
      this.watched = watched;
      this.passedRevision = revision;
      this.watch =
          DeletionWatch.following(
              watches,
              watched.equals(RecipeKeys.JOBS)
                  ? WatchOptions.ofPrefix(watched)
                  : WatchOptions.ofKey(watched),
              revision + 1,
              this::dispatch);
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
        feeds.remove(watched, this);
        watch.cancel();
      }
    }

    /**
     * Wakes all listeners when the watch ends, so that each job rereads its keys and watches again.
     * The failure is null after a compaction.
     */
    private void ended(Throwable failure) {
      feeds.remove(watched, this);
      boolean fallsBack = watched.equals(RecipeKeys.JOBS) && ClientErrors.isDenied(failure);
      if (fallsBack) {
        sharedDenial = Deadline.in(JobKeys.DENIAL_MILLIS, scheduler);
      }
      for (Listener listener : listeners.values().stream().flatMap(List::stream).toList()) {
        listener.feed = null;
        listener.nextTry = Deadline.in(failure == null || fallsBack ? 0 : RETRY_MILLIS, scheduler);
        listener.wake.run();
      }
    }
  }
}
