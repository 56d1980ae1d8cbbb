/**
 * Defines the stored state of partitions, and decides from that state which instance should work
 * which partition. The instances coordinate through these keys below {@code
 * balsa/partitions/NAME/}:
 *
 * <ul>
 *   <li>{@code group/COUNT/ID} is an instance's <em>presence</em>: it wants a share of COUNT
 *       partitions. The key is a read lock, so it goes with the instance's lease. An instance whose
 *       work keeps failing deletes it for a while.
 *   <li>{@code group/plan} assigns each partition to an instance. Any instance may replace it.
 *   <li>The keys below {@code owner/COUNT/PARTITION/} are the queue of that partition's lock.
 *   <li>The keys below {@code return/COUNT/} are the queue of the instances that have deleted their
 *       presences, and wait until they are needed again.
 * </ul>
 *
 * <p>The plan only tells an instance which locks to request. The locks alone decide who owns a
 * partition, so a wrong or outdated plan cannot give it two owners. Instances watch only the keys
 * below {@code group/}, and so hear nothing of the locks of other instances.
 *
 * <p>Start with {@link io.balsa.client.partition.PartitionPlan}. This package sends no requests;
 * {@code client.scope} takes the locks and runs the work.
 */
package io.balsa.client.partition;
