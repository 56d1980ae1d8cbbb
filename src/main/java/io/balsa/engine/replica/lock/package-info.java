/**
 * Holds the requests that wait for a lock, each until its key is the oldest with its prefix.
 *
 * <p>The caller checks a request's permission before it adds it, and calls {@code step} once in
 * each turn, after it has applied entries.
 *
 * <p>Start with {@link io.balsa.engine.replica.lock.LockWaits}.
 */
package io.balsa.engine.replica.lock;
