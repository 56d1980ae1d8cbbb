/**
 * The state on the disk: recovers it at a start, takes and installs snapshots, repairs corrupt
 * values and reclaims the space of dead ones.
 *
 * <p>{@code Recovery} and {@code AdvertisedUrls} block on the disk and run before the replica
 * starts. All else asks the disk through the outbox. The caller begins a snapshot only between two
 * batches of entries.
 *
 * <p>Start with {@link io.balsa.engine.replica.snapshot.StateFiles}.
 */
package io.balsa.engine.replica.snapshot;
