/**
 * Carries a client's calls to a member in the same Vert.x instance. Key-value calls are neither
 * serialized nor retried.
 *
 * <p>Start with {@link io.balsa.client.link.local.LocalLink}. {@code LocalBackup} reads backups.
 */
package io.balsa.client.link.local;
