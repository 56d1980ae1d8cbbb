package io.balsa.cli;

import io.balsa.client.BalsaLock;
import io.balsa.client.ErrorKinds;
import io.balsa.client.GetOptions;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.PutOptions;
import io.balsa.client.PutResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.recipe.RecipeKeys;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;

/**
 * Performs {@code balsa put --merge}: it reads a key, and writes the patched value if the key is
 * unchanged. After a lost race it takes the lock of a typed value in that key, because a distant
 * command would never win against an application that updates the value all the time.
 */
record MergingPut(Cluster cluster, Buffer key, MergePatch patch, PutOptions options) {
  private static final int ATTEMPTS_MAX = 32;
  private static final long LOCK_WAIT_MILLIS = 10_000;

  PutResult run() throws CommandException, InterruptedException {
    PutResult put = attempt();
    if (put != null) {
      return put;
    }
    // The lock is optional: the user may have no permission for it.
    BalsaLock lock = cluster.await(() -> lock().otherwiseEmpty());
    try {
      for (int i = 1; i < ATTEMPTS_MAX; i++) {
        put = attempt();
        if (put != null) {
          return put;
        }
      }
      throw CommandException.unmet("other clients kept changing the key: try again");
    } finally {
      if (lock != null) {
        cluster.await(() -> lock.unlock().otherwiseEmpty());
      }
    }
  }

  private Future<BalsaLock> lock() {
    LockOptions wait = new LockOptions().setWaitMillis(LOCK_WAIT_MILLIS);
    return cluster
        .client()
        .lockAt(RecipeKeys.value(key.toString()), wait, Promise.promise().future());
  }

  /** Returns null if the key has changed since the read. */
  private PutResult attempt() throws CommandException, InterruptedException {
    KeyValue stored = cluster.read(() -> cluster.client().get(key, new GetOptions()));
    Buffer merged;
    try {
      merged = patch.applyTo(stored == null ? null : stored.value());
    } catch (IllegalArgumentException e) {
      throw CommandException.refused(
          "the stored value " + e.getMessage() + ": to replace it, omit --merge",
          ErrorKinds.BAD_VALUE);
    }
    PutOptions swap =
        new PutOptions(options).setIfModRevision(stored == null ? 0 : stored.modRevision());
    if (stored != null && options.getLeaseId() == null && options.getTtlSeconds() == null) {
      swap.setLeaseId(stored.leaseId());
    }
    return cluster.write(() -> cluster.client().put(key, merged, swap).recover(MergingPut::ifLost));
  }

  private static Future<PutResult> ifLost(Throwable failure) {
    return ClientErrors.is(failure, ErrorKinds.PRECONDITION_FAILED)
        ? Future.succeededFuture()
        : Future.failedFuture(failure);
  }
}
