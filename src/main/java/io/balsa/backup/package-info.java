/**
 * Scheduled backups: the leader writes them to a directory, verifies them, and deletes old ones.
 *
 * <p>The directory is the only durable state, so the schedule survives restarts and changes of
 * leader. Members compare what they see through their status documents.
 *
 * <p>The caller starts {@link io.balsa.backup.ScheduledBackups} once the member answers calls, and
 * stops it before the member. The directory may hang, so only a {@code DirectoryJob} touches it, on
 * a thread that nobody waits for.
 *
 * <p>The last voters of a managed cluster take a {@link io.balsa.backup.ShutdownBackup} when they
 * stop. The engine decides whether it is due, and {@code LastSlot} which one stays.
 *
 * <p>Three classes decide, without clock or IO: {@code Schedule} when a backup is due or overdue,
 * {@code Listing} which files may be deleted, and {@code Placement} whether they would survive
 * their writer. Start with {@code BackupVerticle}, which connects them.
 */
package io.balsa.backup;
