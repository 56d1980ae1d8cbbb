/**
 * Locks and elections, as in etcd's v3lock and v3election: each holder and waiter has a key, and
 * the oldest key holds the lock. Read locks and semaphores use the same queue with a higher {@link
 * io.balsa.client.lock.HolderLimit}. All state is confined to the client's scheduler.
 *
 * <p>Start with {@link io.balsa.client.lock.Locks}. A request waits in the {@code LocalQueues}, and
 * then as a {@code QueuedLock} in the cluster. That has a {@code QueueKey}, which is attached to a
 * {@code SharedLease}, whose {@code HolderCheck} notices its deletion.
 */
package io.balsa.client.lock;
