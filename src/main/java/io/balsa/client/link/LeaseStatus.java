package io.balsa.client.link;

import io.balsa.client.LeaseInfo;
import java.util.Set;

/**
 * Holds a member's response to granting, renewing or reading a lease.
 *
 * @param clusterId the cluster's ID, which changes with each restore
 * @param keys the keys attached to the lease, except binary keys; filled only when the lease is
 *     read
 */
public record LeaseStatus(LeaseInfo info, String clusterId, Set<String> keys) {}
