package io.balsa.migration;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.WatchResponse;
import io.balsa.api.etcd.proto.mvccpb.Event;
import io.balsa.data.Revisions;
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
import java.util.function.BooleanSupplier;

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
  // The source had countedKeys at countedRevision, which it may have compacted since.
  private long countedRevision;
  private long countedKeys;
  private long destinationStart; // The destination's revision when following began.
  private boolean mustStayAhead; // Whether that revision was raised above the source's.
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
   * @return the last revision of the first store that was copied; 0 if that is unknown
   * @throws MigrationException if a store does not answer at the start, refuses for good, or has
   *     gone back to an earlier revision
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
    present = from.revision(span.key()); // A wrong URL is no outage.
    destinationStart = to.revision(span.key());
    mustStayAhead = destinationStart - present > Revisions.MARGIN / 2;
    while (stop.getCount() > 0) {
      try {
        if (isRetrying) {
          to.revision(span.key()); // While it is down, the source would send its backlog in vain.
        }
        probe();
        if (needsComparison()) {
          compare();
        }
        follow();
      } catch (MigrationException e) {
        recover(e);
      }
    }
    if (needsComparison()) {
      report.warning("stopped before a comparison was done, so the copy may be incomplete");
      return 0;
    }
    return followed;
  }

  private boolean needsComparison() {
    return mustCompare || leases.hasLostCopy() || !queuesToRepair.isEmpty();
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
        new Reconciliation(from, to, prefix, report, leases, keys).runOnce(onExtra);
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
    Changes watch = from.watch(span, followed);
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
        apply(responses);
        repairQueues();
        leases.renew();
        if (leases.hasLostCopy()) {
          report.result("the copy of a lease has expired: comparing both stores again");
          return;
        }
        probeIfDue(() -> watch.isEmpty() && !leases.hasLostCopy() && stop.getCount() > 0);
      }
      if (watch.isAtHugeRevision()) {
        report.result("a revision is too large to follow: comparing both stores again");
        mustCompare = true;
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
      new Reconciliation(from, to, within, report, leases, keys).repairQueueAt(followed);
    }
    queuesToRepair.clear();
  }

  /**
   * Probes the source, and reports how far the copy is. A report always follows a probe, because an
   * older revision of the source would let the copy seem complete.
   *
   * @param isIdle whether no change waits to be copied
   */
  private void probeIfDue(BooleanSupplier isIdle) throws MigrationException {
    if (System.nanoTime() - probedNanos < PROBE_NANOS) {
      return;
    }
    probe();
    if (isRetrying || System.nanoTime() - toldNanos >= TELL_NANOS) {
      // Without a prefix, every revision has events.
      if (followed < present && !prefix.isEmpty() && isIdle.getAsBoolean() && isUnchanged(isIdle)) {
        followed = present;
      }
      toldNanos = System.nanoTime();
      isRetrying = false;
      report.result(
          Text.format(
              "copied up to revision %d of %d, %d changes, %d leases",
              followed, present, changes, leases.count()));
    }
  }

  /**
   * Returns whether the keys with the prefix are the same at the probed revision as at the copied
   * revision. A progress request would be cheaper, but older releases of etcd let its response
   * overtake events (etcd-io/etcd#15220).
   */
  private boolean isUnchanged(BooleanSupplier isIdle) throws MigrationException {
    if (countedRevision != followed) {
      countedKeys = from.count(span.key(), span.end(), followed).getCount();
      countedRevision = followed;
    }
    Walk walk = new Walk(from, prefix, true, present).withoutValues();
    while (walk.peek() != null) {
      leases.renew();
      if (walk.next().getModRevision() > followed || !isIdle.getAsBoolean()) {
        return false;
      }
    }
    if (walk.keys() != countedKeys) {
      return false;
    }
    countedRevision = present;
    return true;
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
    if (mustStayAhead && present >= destinationStart) {
      throw new MigrationException(
          Text.format(
              "%s: has reached revision %d, so the destination may no longer be ahead of it: run import again with --discard-history",
              from.name(), present));
    }
  }

  /** Copies the events of responses, which have whole revisions. */
  private void apply(List<WatchResponse> responses) throws MigrationException {
    Map<Long, List<Change>> revisions = changesByRevision(responses);
    // A key may have come and gone before a revision that was found unchanged.
    revisions.keySet().removeIf(revision -> revision <= followed);
    leases.copy(revisions.values().stream().flatMap(List::stream).map(Change::lease).toList());
    Batch batch =
        new Batch(to, leases, keys, _ -> {}); // A later event deletes or moves such a key.
    long added = followed;
    for (Map.Entry<Long, List<Change>> revision : revisions.entrySet()) {
      List<Change> live =
          revision.getValue().stream().filter(change -> leases.has(change.lease())).toList();
      if (!batch.hasRoomFor(live)) {
        flush(batch);
        followed = added;
        if (stop.getCount() == 0) {
          return;
        }
        probeIfDue(() -> false);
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
    flush(batch);
    followed = added;
    responses.forEach(this::takeProgress);
  }

  private void flush(Batch batch) throws MigrationException {
    batch.flush();
    if (batch.revision() != 0 && batch.revision() < destinationStart) {
      throw new MigrationException(
          Text.format(
              "%s: has gone back from revision %d to %d, so it has lost the copied keys: run import again with --discard-history",
              to.name(), destinationStart, batch.revision()));
    }
  }

  private Map<Long, List<Change>> changesByRevision(List<WatchResponse> responses)
      throws MigrationException {
    Map<Long, List<Change>> revisions = new LinkedHashMap<>();
    for (WatchResponse response : responses) {
      for (Event event : response.getEventsList()) {
        long revision = event.getKv().getModRevision();
        if (MachinePrefix.covers(event.getKv().getKey())) {
          throw MachinePrefix.foundIn(from);
        }
        revisions.computeIfAbsent(revision, first -> new ArrayList<>()).add(Change.of(event));
      }
    }
    return revisions;
  }

  /** A response without events names a revision up to which nothing has changed. */
  private void takeProgress(WatchResponse response) {
    if (response.getEventsCount() == 0 && !response.getCreated()) {
      followed = Math.max(followed, response.getHeader().getRevision());
    }
  }
}
