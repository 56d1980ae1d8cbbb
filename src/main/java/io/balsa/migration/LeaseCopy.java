package io.balsa.migration;

import io.balsa.api.etcd.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.balsa.data.Text;
import io.balsa.migration.EtcdStore.Grant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Copies leases from one store to another, with the same ids and times, and renews a copy when it
 * would end before its original. One thread uses this class, which makes many calls at once.
 */
final class LeaseCopy {
  private static final int CHECKS_PER_TTL = 3;
  // A copy ends later than its original, which may be renewed at the last moment.
  private static final long LEAD_SECONDS = 5;
  private static final long LEAD_SECONDS_MIN = 3; // Less by what rounding takes.
  private static final int GRANTS_PER_STEP_MAX = 250; // Renewals wait for a step.
  private static final int RENEWALS_PER_STEP_MAX = 2_000;
  private static final long SHORT_TTL_SECONDS_MAX = 30;
  private static final int SHORT_CHECKS_MIN = 100;
  private static final int SHORT_CHECKS_DIVISOR = 10;
  // Leaves the thread time to copy keys, because some of many leases are always due.
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(5);

  // An original can end long before its TTL, as when its expiring key is rewritten. To keep such
  // copies from piling up, each is checked at this age, and again whenever its age has doubled.
  private static final long FIRST_AUDIT_NANOS = TimeUnit.MINUTES.toNanos(5);

  private final class Copy {
    private final long lease;
    private final long ttlSeconds;
    private final long createdNanos = System.nanoTime();
    private long auditNanos;
    private long leftSeconds; // As of knownNanos.
    private long knownNanos;
    private long checkNanos;
    private long comparedNanos = System.nanoTime(); // When the original was last read.
    private long lateNanos; // A renewal after this time has used up half of its reserve.

    Copy(long lease, long ttlSeconds) {
      this.lease = lease;
      this.ttlSeconds = ttlSeconds;
    }

    void has(long seconds, long asOfNanos) {
      leftSeconds = seconds;
      knownNanos = asOfNanos;
      planCheck();
    }

    void planCheck() {
      long intervalNanos = leftNanos() / CHECKS_PER_TTL;
      checkNanos = System.nanoTime() + intervalNanos;
      lateNanos = checkNanos + intervalNanos;
      auditNanos = System.nanoTime() + Math.max(firstAuditNanos, System.nanoTime() - createdNanos);
    }

    boolean isLate() {
      return leftSeconds > 0 && System.nanoTime() - lateNanos > 0;
    }

    long leftNanos() {
      return TimeUnit.SECONDS.toNanos(leftSeconds) - (System.nanoTime() - knownNanos);
    }

    boolean endsTooEarly(long originalSeconds) {
      long neededSeconds = Math.min(ttlSeconds, originalSeconds + LEAD_SECONDS_MIN);
      return leftNanos() < TimeUnit.SECONDS.toNanos(neededSeconds);
    }
  }

  private final EtcdStore from;
  private final EtcdStore to;
  private final Report report;
  private final long firstAuditNanos;
  private final Map<Long, Copy> copies = new HashMap<>();
  private boolean hasLostCopy;
  private long nextRenewalNanos = System.nanoTime();
  private long nextWarningNanos = System.nanoTime();

  LeaseCopy(EtcdStore from, EtcdStore to, Report report) {
    this(from, to, report, FIRST_AUDIT_NANOS);
  }

  LeaseCopy(EtcdStore from, EtcdStore to, Report report, long firstAuditNanos) {
    this.firstAuditNanos = firstAuditNanos;
    this.from = from;
    this.to = to;
    this.report = report;
  }

  /** Whether a key can be written with this lease: it is 0, or it is copied and has not ended. */
  boolean has(long lease) {
    return lease == 0 || copies.containsKey(lease);
  }

  /** Creates the leases that the other store lacks, unless their originals have ended. */
  void copy(Collection<Long> leases) throws MigrationException {
    List<Long> unknown = leases.stream().filter(lease -> !has(lease)).distinct().toList();
    for (List<Long> step : EtcdStore.parts(unknown, GRANTS_PER_STEP_MAX)) {
      renew();
      create(step);
    }
  }

  private void create(List<Long> leases) throws MigrationException {
    List<LeaseTimeToLiveResponse> originals =
        from.timeToLive(leases).stream().filter(original -> original.getTTL() >= 0).toList();
    List<Grant> grants = originals.stream().map(LeaseCopy::grantOf).toList();
    long sentNanos = System.nanoTime();
    List<Boolean> isGranted = to.grant(grants);
    List<LeaseTimeToLiveResponse> copiedEarlier = new ArrayList<>();
    for (int i = 0; i < grants.size(); i++) {
      if (isGranted.get(i)) {
        add(originals.get(i), grants.get(i).leftSeconds(), sentNanos);
      } else {
        copiedEarlier.add(originals.get(i));
      }
    }
    adopt(copiedEarlier);
  }

  private static Grant grantOf(LeaseTimeToLiveResponse original) {
    long ttlSeconds = original.getGrantedTTL();
    return new Grant(
        original.getID(), ttlSeconds, Math.min(ttlSeconds, original.getTTL() + LEAD_SECONDS));
  }

  /** Takes over the copies that the other store already has of these leases. */
  private void adopt(List<LeaseTimeToLiveResponse> originals) throws MigrationException {
    long sentNanos = System.nanoTime();
    List<LeaseTimeToLiveResponse> found =
        to.timeToLive(originals.stream().map(LeaseTimeToLiveResponse::getID).toList());
    List<Copy> ending = new ArrayList<>();
    for (int i = 0; i < originals.size(); i++) {
      Copy copy = add(originals.get(i), found.get(i).getTTL(), sentNanos);
      if (copy.endsTooEarly(originals.get(i).getTTL())) {
        ending.add(copy);
      }
    }
    keepAlive(ending);
  }

  private Copy add(LeaseTimeToLiveResponse original, long leftSeconds, long asOfNanos) {
    Copy copy = new Copy(original.getID(), original.getGrantedTTL());
    copy.has(leftSeconds, asOfNanos);
    copies.put(copy.lease, copy);
    return copy;
  }

  /** The number of copied leases that have not ended. */
  int count() {
    return copies.size();
  }

  /** Whether a copy has expired before its original, and taken its keys along. */
  boolean hasLostCopy() {
    return hasLostCopy;
  }

  /** The keys of the expired copies are being written again. */
  void clearLostCopy() {
    hasLostCopy = false;
  }

  /** Some copy has expired: makes all due, so that the next renewal finds it. */
  void findLostCopy() {
    copies.values().forEach(copy -> copy.has(0, System.nanoTime()));
    nextRenewalNanos = System.nanoTime();
    hasLostCopy = true;
  }

  /** Renews the copies that are due. Call this at least once a second. */
  void renew() throws MigrationException {
    renew(true);
  }

  /** The same while a store is away: the originals are taken to be renewed. */
  void renewUnchecked() {
    try {
      renew(false);
    } catch (MigrationException e) {
      // The copies stay due.
    }
  }

  private void renew(boolean asksOriginals) throws MigrationException {
    long now = System.nanoTime();
    if (now - nextRenewalNanos < 0) {
      return;
    }
    List<Copy> due =
        copies.values().stream()
            .filter(
                copy -> now - copy.checkNanos >= 0 || (asksOriginals && now - copy.auditNanos >= 0))
            .sorted(Comparator.comparingLong(copy -> copy.lateNanos - now))
            .toList();
    for (List<Copy> step : EtcdStore.parts(due, RENEWALS_PER_STEP_MAX)) {
      Set<Copy> unchecked = asksOriginals ? uncheckedAmong(step) : Set.copyOf(step);
      keepAlive(step.stream().filter(unchecked::contains).toList());
      keepAlive(endingTooEarly(step.stream().filter(copy -> !unchecked.contains(copy)).toList()));
    }
    nextRenewalNanos = System.nanoTime() + PAUSE_NANOS;
  }

  /**
   * Selects the copies to renew without reading their originals, which takes one call per lease.
   * Many short leases take turns at being read. A copy may thus outlive its original by several
   * TTLs, but a follower deletes its keys on time.
   */
  private static Set<Copy> uncheckedAmong(List<Copy> due) {
    long now = System.nanoTime();
    return due.stream()
        .filter(copy -> copy.ttlSeconds <= SHORT_TTL_SECONDS_MAX)
        .sorted(Comparator.comparingLong(copy -> copy.comparedNanos - now))
        .skip(Math.max(SHORT_CHECKS_MIN, due.size() / SHORT_CHECKS_DIVISOR))
        .collect(Collectors.toSet());
  }

  /** Compares copies with their originals, and returns the copies that need a renewal. */
  private List<Copy> endingTooEarly(List<Copy> due) throws MigrationException {
    List<LeaseTimeToLiveResponse> originals = from.timeToLive(ids(due));
    List<Copy> ending = new ArrayList<>();
    List<Copy> orphans = new ArrayList<>();
    for (int i = 0; i < due.size(); i++) {
      Copy copy = due.get(i);
      copy.comparedNanos = System.nanoTime();
      long originalSeconds = originals.get(i).getTTL();
      if (originalSeconds < 0) {
        copies.remove(copy.lease);
        orphans.add(copy);
      } else if (copy.endsTooEarly(originalSeconds)) {
        ending.add(copy);
      } else {
        copy.planCheck();
      }
    }
    orphans.removeIf(copy -> copy.ttlSeconds <= SHORT_TTL_SECONDS_MAX); // They soon expire.
    to.revokeIfEmpty(ids(orphans));
    return ending;
  }

  private void keepAlive(List<Copy> ending) throws MigrationException {
    long sentNanos = System.nanoTime();
    List<Boolean> isRenewed = to.keepAlive(ids(ending));
    if (ending.stream().anyMatch(Copy::isLate)) {
      warnOfDelay();
    }
    for (int i = 0; i < ending.size(); i++) {
      Copy copy = ending.get(i);
      if (isRenewed.get(i)) {
        copy.has(copy.ttlSeconds, sentNanos);
      } else {
        copies.remove(copy.lease);
        hasLostCopy = true;
      }
    }
  }

  private void warnOfDelay() {
    long now = System.nanoTime();
    if (now - nextWarningNanos >= 0) {
      nextWarningNanos = now + WARNING_NANOS;
      report.warning(
          Text.format(
              "import has fallen behind with renewing %d leases, so their keys may expire in the destination: run import closer to the stores, divide the keys with --prefix, or migrate offline",
              copies.size()));
    }
  }

  private static List<Long> ids(List<Copy> copies) {
    return copies.stream().map(copy -> copy.lease).toList();
  }
}
