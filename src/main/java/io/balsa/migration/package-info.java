/**
 * Copies the data of a running etcd to another store with etcd's v3 API, such as Balsa, and checks
 * that both are equal.
 *
 * <p>An import begins with the steps of {@link io.balsa.migration.Preparation}. Nothing is stored
 * between runs. {@link io.balsa.migration.Reconciliation} reads both stores in the order of their
 * keys and writes only the differences, so a second run is fast. {@link
 * io.balsa.migration.Follower} then copies each change. {@link io.balsa.migration.LeaseCopy} copies
 * the leases of the keys, with the same ids. All writes go through a {@link
 * io.balsa.migration.Batch}, which keeps the order of the {@link io.balsa.migration.Queues} of
 * locks and elections.
 *
 * <p>All calls block. An {@link io.balsa.migration.EtcdStore} is for one thread at a time, and not
 * for an event loop.
 */
package io.balsa.migration;
