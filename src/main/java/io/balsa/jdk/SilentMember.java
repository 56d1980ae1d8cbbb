package io.balsa.jdk;

import java.time.Instant;

/**
 * Describes a cluster member that is unreachable from the member whose status you read, and says
 * since when.
 *
 * @param id the member ID, in lower-case hexadecimal
 * @param name the name; empty if the member was added through the etcd API and has not started yet
 * @param learner whether the member replicates the log without voting
 * @param since when contact was lost, by the reporting member's clock. It is never earlier than the
 *     start of the reporting member
 */
public record SilentMember(String id, String name, boolean learner, Instant since) {}
