/**
 * Locks and elections, as in etcd's v3lock and v3election: each holder and waiter has a key, and
 * the oldest key holds the lock. Read locks and semaphores use the same queue with a higher {@link
 * io.balsa.client.lock.HolderLimit}. All state is confined to the client's scheduler.
 *
 * <p>Start with {@link io.balsa.client.lock.Locks}. A request is a {@code Waiter} in the client's
 * {@code LocalQueue}, which keeps a {@code Place} in the cluster for each of its first waiters. The
 * place that has its turn becomes the {@code HeldLock} of the oldest. Both are one {@code
 * QueueKey}, which is attached to a {@code SharedLease}, whose {@code HolderCheck} notices its
 * deletion. {@code EntryDelay} keeps new places out of the way of a hand-over.
 */
package io.balsa.client.lock;
