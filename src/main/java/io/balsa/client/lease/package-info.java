/**
 * Keeps a client's leases alive, and builds sessions on them that make writes safe to retry. All
 * state is confined to the client's scheduler.
 *
 * <p>Start with {@link io.balsa.client.lease.KeptLease}, then {@link
 * io.balsa.client.lease.Session}.
 */
package io.balsa.client.lease;
