/**
 * The client on top of a {@link io.balsa.client.link.Link}: leases with renewal, watches that
 * resume, mirrors of ranges, sessions, locks, elections, counters, latches and services. Locks and
 * elections work as etcd's v3lock and v3election.
 *
 * <p>The state of one client is confined to one Vert.x context, its {@code ClientContext}. Methods
 * of the public interfaces hop to it and complete on the context of the caller. Only streams live
 * on the context of their reader. Time comes from the monotonic clock and from timers of Vert.x.
 *
 * <p>A client and its connections belong to one {@code Ownership}, which closes them in this order
 * when their verticle or Vert.x ends.
 *
 * <p>Start with {@link io.balsa.client.recipe.StandardClient}; then {@code ResumingWatch}, {@code
 * KeptLease} and {@code Session}, on which the others build. A {@code QueuedLock} has a {@code
 * QueueKey}, which is attached to a {@code SharedLease}.
 */
package io.balsa.client.recipe;
