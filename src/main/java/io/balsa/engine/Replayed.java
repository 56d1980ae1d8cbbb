package io.balsa.engine;

import io.balsa.raft.message.Snapshot;

/**
 * How much of its log a member has applied while it started.
 *
 * @param state the last entry applied and the configuration there; a snapshot of this name need not
 *     exist
 * @param logBytes of the entries between the newest snapshot and that state
 * @param fallbackIndex of the oldest snapshot on the disk, which has all entries behind it
 */
public record Replayed(Snapshot state, long logBytes, long fallbackIndex) {}
