package io.balsa.client.link;

import io.balsa.client.KeyValue;

/**
 * The first key of a lock's queue at one revision. That key holds the lock, or leads the election.
 *
 * @param holder the key with its value, or null if the queue is empty
 */
public record OldestKey(long revision, KeyValue holder) {}
