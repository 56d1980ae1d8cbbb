/**
 * Queues the requests of clients that wait for a distributed lock. Each waiter has a key under the
 * lock's prefix, and acquires an exclusive lock when that key is the oldest. Semaphores and read
 * locks follow the rule of {@link io.balsa.data.HolderLimit}. A latch waits only for a key's
 * deletion.
 *
 * <p>The caller must check a request's permissions before adding it. It calls {@code step} once in
 * each turn of the replica, after applying entries.
 *
 * <p>Start with {@link io.balsa.engine.replica.lock.LockWaits}.
 */
package io.balsa.engine.replica.lock;
