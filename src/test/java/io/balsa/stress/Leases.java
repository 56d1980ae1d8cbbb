package io.balsa.stress;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.Change;
import io.balsa.jdk.Event;
import io.balsa.jdk.Item;
import io.balsa.jdk.Watch;
import io.balsa.kit.Await;
import io.balsa.kit.Http;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Revokes leases as an operator would, and knows the lease behind each fencing token. */
final class Leases {
  private static final String QUEUES = "balsa/";

  private final BalsaMember member;
  private final Findings findings;
  private final Map<QueueEntry, String> leaseIds = new ConcurrentHashMap<>();
  private final Set<String> revoked = ConcurrentHashMap.newKeySet();

  /** A holder's fencing token is the revision that created the holder's key in the queue. */
  private record QueueEntry(String resourceName, long createRevision) {}

  Leases(BalsaMember member, Findings findings) {
    this.member = member;
    this.findings = findings;
    member.watch(Watch.prefix(QUEUES), this::record); // The watch ends with the member.
  }

  private void record(Event event) {
    for (Change change : event.changes()) {
      Item item = change.item();
      if (!change.isDelete() && item.leaseId().isPresent()) {
        String resourceName = item.key().split("/", -1)[2]; // The key is balsa/KIND/NAME/...
        leaseIds.put(
            new QueueEntry(resourceName, item.createRevision()), item.leaseId().orElseThrow());
      }
    }
  }

  /** Returns the ID of a holder's lease. It waits if the watch has not delivered the key yet. */
  String idOf(Resource resource, long fencingToken) {
    QueueEntry entry = new QueueEntry(resource.name(), fencingToken);
    Await.until("the key of " + entry, () -> leaseIds.containsKey(entry));
    return leaseIds.get(entry);
  }

  /** Returns the keys of all current holders and waiters. */
  List<Item> queuedKeys() {
    return member.list(QUEUES).stream().filter(item -> item.leaseId().isPresent()).toList();
  }

  /** Revokes the lease of a random holder or waiter, if there is any. */
  void revokeAny(Random random) {
    List<Item> keys = queuedKeys();
    if (keys.isEmpty()) {
      return;
    }
    String id = keys.get(random.nextInt(keys.size())).leaseId().orElseThrow();
    revoked.add(id); // This comes first, because a successor can start before the response arrives.
    String url = "http://127.0.0.1:" + member.clientPorts().get(0) + "/v1/leases/" + id;
    if (Http.send("DELETE", url, "").statusCode() / 100 == 2) {
      findings.count(Occurrence.LEASE_REVOKED);
    }
  }

  /** Returns the IDs of the leases whose revocation has begun. */
  Set<String> revoked() {
    return Set.copyOf(revoked);
  }
}
