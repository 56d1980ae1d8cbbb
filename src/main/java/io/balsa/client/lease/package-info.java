/**
 * Leases that a client renews, and the sessions on them that make writes safe to repeat. All state
 * is confined to the client's scheduler.
 *
 * <p>Start with {@link io.balsa.client.lease.KeptLease}, then {@link
 * io.balsa.client.lease.Session}.
 */
package io.balsa.client.lease;
