package io.balsa.client.link;

import io.balsa.client.LeaseInfo;
import java.util.Set;

/**
 * A member's answer about a lease.
 *
 * @param clusterId changes with each restore; null from members before 0.4.0
 * @param keys those that are text; only the answer to a read has any
 */
public record LeaseStatus(LeaseInfo info, String clusterId, Set<String> keys) {}
