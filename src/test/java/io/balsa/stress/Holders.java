package io.balsa.stress;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Checks that no resource has more holders than permits.
 *
 * <p>A holder whose lease was revoked does not count. A holder whose client is being closed does,
 * because the client must keep the lock until that holder has let go.
 */
final class Holders {
  private final Leases leases;
  private final Findings findings;
  private final List<Holder> current = new ArrayList<>(); // Guarded by this.
  private final Queue<Overlap> suspected = new ConcurrentLinkedQueue<>();

  /** One acquisition. It is scoped if its work was passed to Balsa as a function. */
  record Holder(Resource resource, long fencingToken, Client client, boolean isScoped) {}

  private record Overlap(Resource resource, List<Holder> holders, Set<String> revokedLeases) {}

  Holders(Leases leases, Findings findings) {
    this.leases = leases;
    this.findings = findings;
  }

  /** Runs the work, and counts the holder for that time. */
  void during(Holder holder, Runnable work) {
    enter(holder);
    if (holder.isScoped()) {
      holder.client().noteWorkStart();
    }
    try {
      work.run();
    } finally {
      leave(holder);
    }
    if (holder.isScoped()) {
      holder.client().checkWorkEndsInTime();
    }
  }

  private synchronized void enter(Holder holder) {
    current.add(holder);
    Resource resource = holder.resource();
    List<Holder> holders =
        current.stream().filter(other -> other.resource().equals(resource)).toList();
    if (holders.size() > resource.permits()) {
      suspected.add(new Overlap(resource, holders, leases.revoked()));
    }
  }

  private synchronized void leave(Holder holder) {
    current.remove(holder);
  }

  /** Reports the overlaps that no revocation explains. It may wait to learn a holder's lease. */
  void checkOverlaps() {
    for (Overlap overlap = suspected.poll(); overlap != null; overlap = suspected.poll()) {
      check(overlap);
    }
  }

  private void check(Overlap overlap) {
    Resource resource = overlap.resource();
    List<Holder> valid =
        overlap.holders().stream()
            .filter(
                holder ->
                    !overlap.revokedLeases().contains(leases.idOf(resource, holder.fencingToken())))
            .toList();
    findings.check(valid.size() <= resource.permits(), "holders overlap: " + valid);
  }
}
