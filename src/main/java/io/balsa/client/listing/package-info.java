/**
 * Decides which keys are locks, and who holds them. {@code balsa lock list} and {@code /v1/locks},
 * which the live page shows, both use this rule.
 *
 * <p>The caller reads the keys below the prefix of a {@link io.balsa.client.listing.LockKind} at
 * one revision, and passes them to {@link io.balsa.client.listing.LockReport#of}. This package
 * sends no requests.
 */
package io.balsa.client.listing;
