package io.balsa.mvcc.command;

import java.util.List;

/** What goes through the log to the key-value state machine. */
public sealed interface Command {
  /** Whether it may store more. All others are accepted when the disk is full. */
  default boolean isGrowing() {
    if (this instanceof Write write) {
      return Ops.hasPut(write.op());
    }
    return this instanceof WriteOnce write ? Ops.hasPut(write.op()) : this instanceof LeaseGrant;
  }

  /** A put, deletion or transaction. */
  record Write(Op op) implements Command {}

  /** The same, unless it was applied before under the same name: then its first answer again. */
  record WriteOnce(Once once, Op op) implements Command {}

  /** Forgets what was overwritten or deleted at or before {@code revision}. */
  record Compact(long revision) implements Command {}

  /**
   * Makes {@code revision} the store's revision, and compacts the history below it. No key changes.
   * The command has no effect on a store that has reached that revision, so it is safe to repeat.
   *
   * @param revision at most {@link io.balsa.data.Revisions#JUMP_MAX}
   */
  record RaiseRevision(long revision) implements Command {}

  /**
   * Makes a lease.
   *
   * @param id not 0; the proposer picks one where the client did not
   * @param ttlSeconds 1 or more; raised to the minimum by the proposer
   * @param emptySeconds how long the lease stays while it has no keys, see {@link LeaseDrop}; 0 for
   *     an ordinary lease, which stays until it expires
   */
  record LeaseGrant(long id, long ttlSeconds, long emptySeconds) implements Command {
    /** The longest, as in etcd: 285 years, which in nanoseconds just fit into a long. */
    public static final long TTL_SECONDS_MAX = 9_000_000_000L;

    /** Grants an ordinary lease. */
    public LeaseGrant(long id, long ttlSeconds) {
      this(id, ttlSeconds, 0);
    }
  }

  /** Ends a lease and deletes its keys under one revision. */
  record LeaseRevoke(long id) implements Command {}

  /** Starts the lease's time anew. */
  record LeaseKeepAlive(long id) implements Command {}

  /**
   * The leader's revocation of a lease whose time is over. Without effect if the lease was renewed
   * since: a renewal that was acknowledged is never followed by an expiry decided before it.
   *
   * @param renewals the count of renewals that the leader had seen, which the lease still must have
   */
  record LeaseExpire(long id, long renewals) implements Command {}

  /**
   * The leader's revocation of a lease that has had no keys for the {@link LeaseGrant#emptySeconds}
   * of its grant. It is refused if the lease has a key again, so it never deletes one.
   */
  record LeaseDrop(long id) implements Command {}

  /**
   * The leader's record of how long leases still have, for who leads next. Without effect on a
   * lease that was renewed since, or of which less is recorded.
   */
  record LeaseCheckpoint(List<Remaining> leases) implements Command {
    public LeaseCheckpoint {
      leases = List.copyOf(leases);
    }
  }

  /**
   * How long a lease still has.
   *
   * @param renewals the count of renewals that the leader had seen, which the lease still must have
   * @param seconds 1 or more, rounded up
   */
  record Remaining(long id, long renewals, long seconds) {}
}
