/**
 * Founds a new cluster offline: from a backup, or from the survivor of a cluster that has lost its
 * majority. No member may run on the data directory, and every call blocks on the disk.
 *
 * <p>New data is prepared beside the old and moved into place at the end ({@code Drafts}).
 *
 * <p>Start with {@link io.balsa.restore.Restoration} or {@link io.balsa.restore.LostMajority}.
 */
package io.balsa.restore;
