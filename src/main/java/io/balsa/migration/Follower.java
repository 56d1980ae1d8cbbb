package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.api.etcd.proto.mvccpb.Event;
import io.balsa.data.Text;
import io.balsa.migration.Reconciliation.Extra;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Copies changes from one store to another in the order of their revisions. All changes of a
 * revision are one transaction if it is not too large. Revisions that have piled up share a
 * transaction, as far as the order of the {@linkplain Queues queues} allows. A queue whose order a
 * change may have broken is compared with the source, and repaired.
 */
public final class Follower {
  private static final long POLL_MILLIS = 250;
  private static final long RETRY_MILLIS = 500;
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long TELL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final EtcdStore from;
  private final EtcdStore to;
  private final ByteString prefix;
  private final KeySpan span;
  private final Extra onExtra;
  private final Report report;
  private final CountDownLatch stop;
  private final LeaseCopy leases;
  private final SourceKeys keys = new SourceKeys();
  private final Set<ByteString> queuesToRepair = new LinkedHashSet<>(); // Their prefixes.
  private long followed; // All changes up to this revision are copied.
  private long present; // The revision of the source at the last probe.
  private long changes;
  private boolean mustCompare = true;
  private boolean isRetrying;
  private long probedNanos;
  private long toldNanos = System.nanoTime();

  private Follower(
      EtcdStore from,
      EtcdStore to,
      ByteString prefix,
      Extra onExtra,
      Report report,
      CountDownLatch stop) {
    this.from = from;
    this.to = to;
    this.prefix = prefix;
    this.span = KeySpan.of(prefix);
    this.onExtra = onExtra;
    this.report = report;
    this.stop = stop;
    this.leases = new LeaseCopy(from, to, report);
  }

  /**
   * Copies all keys, then each change, until it must stop. It outlasts an outage of either store,
   * and resumes after the last revision that it copied. If that is compacted, it compares both
   * stores again, and deletes the keys that the source has lost meanwhile.
   *
   * @param onExtra for keys that the source never had while this ran
   * @param report receives lines for people
   * @param stop ends the work when it is at zero, within a second unless a store hangs
   * @return the last revision of the first store that was copied
   * @throws MigrationException if a store does not answer at the start, refuses for good, or the
   *     source has gone back to an earlier revision
   */
  public static long run(
      EtcdStore from,
      EtcdStore to,
      ByteString prefix,
      Extra onExtra,
      Report report,
      CountDownLatch stop)
      throws MigrationException {
    try {
      return new Follower(from, to, prefix, onExtra, report, stop).run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MigrationException("interrupted");
    }
  }

  private long run() throws MigrationException, InterruptedException {
    from.revision(span.key()); // A wrong URL is no outage.
    to.revision(span.key());
    while (stop.getCount() > 0) {
      try {
        probe();
        if (mustCompare || leases.hasLostCopy() || !queuesToRepair.isEmpty()) {
          compare();
        }
        follow();
      } catch (MigrationException e) {
        recover(e);
      }
    }
    return followed;
  }

  private void recover(MigrationException failure) throws MigrationException, InterruptedException {
    if (failure.isOfLease()) {
      leases.findLostCopy();
    } else if (!failure.isTemporary()) {
      throw failure;
    }
    long now = System.nanoTime();
    if (!isRetrying || now - toldNanos >= TELL_NANOS) {
      report.result(
          Text.format("copied up to revision %d, retrying: %s", followed, failure.getMessage()));
      toldNanos = now;
    }
    isRetrying = true;
    leases.renewUnchecked();
    stop.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void compare() throws MigrationException {
    mustCompare = true; // Until it is complete.
    leases.clearLostCopy();
    queuesToRepair.clear();
    keys.clearPlaces();
    Reconciliation.Summary found =
        new Reconciliation(from, to, prefix, report, leases, keys).run(onExtra);
    followed = found.revision();
    mustCompare = false;
    report.result(
        "all keys copied as of revision "
            + followed
            + (found.kept() > 0
                ? Text.format("; %d extra and kept (--delete-extra)", found.kept())
                : ""));
  }

  /** Copies the changes of one watch. */
  private void follow() throws MigrationException, InterruptedException {
    // One revision early: some releases of etcd omit a deletion at the very revision of a
    // compaction, in place of cancelling the watch.
    long copied = followed;
    Changes watch = from.watch(span, copied);
    try {
      while (stop.getCount() > 0 && !watch.isOverrun()) {
        List<WatchResponse> responses = watch.poll(POLL_MILLIS);
        long compacted =
            responses.stream().mapToLong(WatchResponse::getCompactRevision).max().orElse(0);
        if (compacted > 0) {
          report.result(
              Text.format(
                  "revisions up to %d are compacted: comparing both stores again", compacted));
          mustCompare = true;
          return;
        }
        apply(responses, copied);
        repairQueues();
        leases.renew();
        if (leases.hasLostCopy()) {
          report.result("the copy of a lease has expired: comparing both stores again");
          return;
        }
        probeIfDue();
      }
    } finally {
      from.cancelWatch();
    }
  }

  /**
   * Repairs the queues that may be out of order. If that fails, all keys are compared instead,
   * because the source may have compacted the revision that the copy has reached.
   */
  private void repairQueues() throws MigrationException {
    for (ByteString queue : queuesToRepair) {
      ByteString within = queue.startsWith(prefix) ? queue : prefix;
      new Reconciliation(from, to, within, report, leases, keys).runAt(followed);
    }
    queuesToRepair.clear();
  }

  private void probeIfDue() throws MigrationException {
    if (System.nanoTime() - probedNanos >= PROBE_NANOS) {
      probe();
      tell();
    }
  }

  /** A watch at a frozen member is only quiet. A read finds that out, and leaves the member. */
  private void probe() throws MigrationException {
    present = from.revision(span.key());
    probedNanos = System.nanoTime();
    if (present < followed) { // To compare again could delete the only copy of the lost keys.
      throw new MigrationException(
          Text.format(
              "%s: is at revision %d, but revision %d was copied: if it was restored on purpose, run import again with --delete-extra",
              from.name(), present, followed));
    }
  }

  /** Copies the events after revision {@code copied}. A response has whole revisions. */
  private void apply(List<WatchResponse> responses, long copied) throws MigrationException {
    Map<Long, List<Change>> revisions = changesByRevision(responses, copied);
    leases.copy(revisions.values().stream().flatMap(List::stream).map(Change::lease).toList());
    Batch batch = new Batch(to, leases, keys);
    long added = followed;
    for (Map.Entry<Long, List<Change>> revision : revisions.entrySet()) {
      List<Change> live =
          revision.getValue().stream().filter(change -> leases.has(change.lease())).toList();
      if (!batch.hasRoomFor(live)) {
        batch.flush();
        followed = added;
        if (stop.getCount() == 0) {
          return;
        }
        probeIfDue();
      }
      for (Change change : live) {
        if (keys.recordMayMisplace(change)) {
          queuesToRepair.add(Queues.prefix(change.key()));
        }
      }
      batch.add(live);
      added = Math.max(added, revision.getKey());
      changes += revision.getValue().size();
    }
    batch.flush();
    followed = responses.stream().mapToLong(Follower::progressOf).reduce(added, Math::max);
  }

  private Map<Long, List<Change>> changesByRevision(List<WatchResponse> responses, long copied)
      throws MigrationException {
    Map<Long, List<Change>> revisions = new LinkedHashMap<>();
    for (WatchResponse response : responses) {
      for (Event event : response.getEventsList()) {
        long revision = event.getKv().getModRevision();
        if (revision <= copied) {
          continue;
        }
        if (MachinePrefix.covers(event.getKv().getKey())) {
          throw MachinePrefix.foundIn(from);
        }
        revisions.computeIfAbsent(revision, first -> new ArrayList<>()).add(Change.of(event));
      }
    }
    return revisions;
  }

  /** The revision of a response without events, up to which nothing changed. */
  private static long progressOf(WatchResponse response) {
    boolean isProgress = response.getEventsCount() == 0 && !response.getCreated();
    return isProgress ? response.getHeader().getRevision() : 0;
  }

  private void tell() {
    long now = System.nanoTime();
    if (isRetrying || now - toldNanos >= TELL_NANOS) {
      toldNanos = now;
      isRetrying = false;
      report.result(
          Text.format(
              "copied up to revision %d of %d, %d changes, %d leases",
              followed, present, changes, leases.count()));
    }
  }
}
