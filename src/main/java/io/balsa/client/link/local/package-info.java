/**
 * The transport to a member in the same Vert.x. Calls about keys are neither encoded nor repeated.
 *
 * <p>Start with {@link io.balsa.client.link.local.LocalLink}. {@code LocalBackup} reads backups.
 */
package io.balsa.client.link.local;
