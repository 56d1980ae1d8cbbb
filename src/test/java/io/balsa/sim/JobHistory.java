package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Looks up what one simulated cluster has committed to the keys of jobs. A restored cluster's
 * history begins with its predecessor's history, up to the backup.
 */
final class JobHistory {
  /** A write of the key {@code done}. */
  record Done(long revision, long period) {}

  /** A write of the key {@code record}. */
  record Stored(long revision, JsonObject json) {
    /** Returns the token of the run in progress, or 0 if there is none. */
    long token() {
      return json.getLong("token", 0L);
    }

    /** The period of the latest attempt; 0 if that has succeeded. */
    long openPeriod() {
      return json.getJsonObject("open", JsonObject.of()).getLong("periodStartMillis", 0L);
    }

    long missed() {
      return json.getLong("missed", 0L);
    }
  }

  private final Oracle oracle;
  private final JobHistory earlier; // Null unless the cluster is restored.
  private final long firstRevision;

  /** Creates the history of a cluster that has not started yet. */
  JobHistory(Oracle oracle, JobHistory earlier) {
    this.oracle = oracle;
    this.earlier = earlier;
    this.firstRevision = oracle.revision();
  }

  long revision() {
    return oracle.revision();
  }

  /** Whether this cluster made the revision. A restored one begins far above its predecessor. */
  boolean hasMade(long revision) {
    return revision <= revision() && (earlier == null || revision > earlier.revision());
  }

  private static String prefix(JobPlan job) {
    return "balsa/job/" + job.name() + "/";
  }

  private KeyValue item(String key, long revision) {
    return earlier != null && revision <= firstRevision
        ? earlier.item(key, revision)
        : oracle.itemAt(Bytes.utf8(key), revision);
  }

  boolean exists(String key, long revision) {
    return item(key, revision) != null;
  }

  /** The period in the key {@code done}; null for none. */
  Long doneAt(JobPlan job, long revision) {
    KeyValue item = item(prefix(job) + "done", revision);
    return item == null ? null : period(item);
  }

  /** Returns the value of one of the job's keys, which is empty if the key does not exist. */
  JsonObject jsonAt(JobPlan job, String key, long revision) {
    KeyValue item = item(prefix(job) + key, revision);
    return item == null ? new JsonObject() : new JsonObject(text(item));
  }

  List<Done> dones(JobPlan job) {
    return versions(prefix(job) + "done").stream()
        .map(item -> new Done(item.modRevision(), period(item)))
        .toList();
  }

  List<Stored> records(JobPlan job) {
    return versions(prefix(job) + "record").stream()
        .map(item -> new Stored(item.modRevision(), new JsonObject(text(item))))
        .toList();
  }

  /** Returns all versions of a key that is never deleted, oldest first. */
  private List<KeyValue> versions(String key) {
    List<KeyValue> versions = new ArrayList<>();
    for (KeyValue item = item(key, revision());
        item != null;
        item = item(key, item.modRevision() - 1)) {
      versions.add(item);
    }
    Collections.reverse(versions);
    return versions;
  }

  /** Whether the lock was free and no key changed between two revisions that this cluster made. */
  boolean isAtRest(JobPlan job, long from, long to) {
    return oracle.itemsAt(KeyRange.prefix(Bytes.utf8(prefix(job) + "lock/")), from).isEmpty()
        && oracle.nextChange(from, KeyRange.prefix(Bytes.utf8(prefix(job)))) > to;
  }

  private static long period(KeyValue done) {
    return Instant.parse(text(done)).toEpochMilli();
  }

  private static String text(KeyValue item) {
    return item.value().asUtf8().orElseThrow();
  }
}
