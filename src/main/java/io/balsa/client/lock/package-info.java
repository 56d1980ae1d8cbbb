/**
 * Implements locks and elections like etcd's v3lock and v3election: each holder and waiter has a
 * key, and the oldest key holds the lock. Read locks and semaphores use the same queue with a
 * higher {@link io.balsa.data.HolderLimit}. All state is confined to the client's scheduler.
 *
 * <p>Start with {@link io.balsa.client.lock.Locks}. A request passes through these steps:
 *
 * <ol>
 *   <li>It becomes a {@code Waiter} in the client's {@code LocalQueue}.
 *   <li>The local queue opens a {@code LockQueueEntry} for each of its first waiters. {@code
 *       EntryDelay} times this so that it does not slow down a release.
 *   <li>The entry creates a {@code QueueKey} in the cluster, attached to a {@code SharedLease}.
 *   <li>When the key acquires the lock, the oldest waiter receives it as a {@code HeldLock}.
 *   <li>The lease's {@code HolderCheck} detects if the key is deleted while the lock is held.
 * </ol>
 */
package io.balsa.client.lock;
