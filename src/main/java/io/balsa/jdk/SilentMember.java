package io.balsa.jdk;

import java.time.Instant;

/**
 * A member that the reporting member does not reach.
 *
 * @param id the member ID, in lower-case hexadecimal
 * @param name the name; empty if the member was added through the etcd API and has not started yet
 * @param learner whether it replicates without voting
 * @param since when the silence began, by the reporting member's clock; at the earliest, when the
 *     reporting member started
 */
public record SilentMember(String id, String name, boolean learner, Instant since) {}
