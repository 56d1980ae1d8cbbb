package io.balsa.api.etcd.service;

import io.balsa.mvcc.command.WatchEvent;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * The client's requests for the progress of one call. They are answered when all its watches are up
 * to date. As in etcd they have no answer if one of the watches begins later: its client would take
 * an older revision for where the watch is.
 */
final class ProgressRequests {
  private final Collection<EtcdWatch> watches;
  private final LongConsumer answer;
  private final Set<EtcdWatch> unreported = new HashSet<>();
  private long reportedRevision; // The lowest one reported; Long.MAX_VALUE for none.
  private boolean isTooEarly; // A watch begins later.
  private int pending; // Requests that the reports will answer.
  private int requested; // Requests that came later.

  /**
   * No requests yet.
   *
   * @param watches the open watches of the call, now and later
   * @param answer takes the revision of an answer, {@link Long#MAX_VALUE} if there is no watch
   */
  ProgressRequests(Collection<EtcdWatch> watches, LongConsumer answer) {
    this.watches = watches;
    this.answer = answer;
  }

  void add() {
    requested++;
    ask();
  }

  /** Requests that nothing was done for yet. */
  int waiting() {
    return requested;
  }

  private void ask() {
    if (pending > 0 || requested == 0) {
      return;
    }
    pending = requested;
    requested = 0;
    reportedRevision = Long.MAX_VALUE;
    isTooEarly = false;
    for (EtcdWatch watch : watches) {
      unreported.add(watch);
      watch.source.progress();
    }
    answer();
  }

  private void answer() {
    if (pending > 0 && unreported.isEmpty()) {
      for (; pending > 0; pending--) {
        if (!isTooEarly) {
          answer.accept(reportedRevision);
        }
      }
      ask();
    }
  }

  /** The replica has reported the progress of a watch. */
  void reported(EtcdWatch watch, WatchEvent.Progress progress) {
    if (watch.isUpToDate(progress) && unreported.remove(watch)) {
      reportedRevision = Math.min(reportedRevision, progress.revision());
      isTooEarly |= watch.isTooEarly(progress.revision());
      answer();
    }
  }

  /** A watch has a new source, which knows nothing of earlier questions. */
  void reopened(EtcdWatch watch) {
    if (unreported.contains(watch)) {
      watch.source.progress();
    }
  }

  void closed(EtcdWatch watch) {
    if (unreported.remove(watch)) {
      answer();
    }
  }
}
