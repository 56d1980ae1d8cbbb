/**
 * Takes scheduled backups: the leader writes them to a directory, verifies them, and deletes old
 * backups.
 *
 * <p>The directory is the only durable state, so the schedule survives restarts and leader changes.
 * Members compare their views of the directory by reading each other's status.
 *
 * <p>The caller starts {@link io.balsa.backup.ScheduledBackups} once the member serves requests,
 * and stops it before the member. Access to the directory may hang, so it happens only in a {@code
 * DirectoryJob}, whose thread can be abandoned.
 *
 * <p>When a managed cluster stops, its last voters take a {@link io.balsa.backup.ShutdownBackup}.
 * The engine decides whether that backup is due, and {@code ShutdownBackupSlot} decides which
 * voter's file is kept.
 *
 * <p>Three classes make decisions without a clock or I/O. {@code Schedule} decides when a backup is
 * due or overdue. {@code Listing} decides which files may be deleted. {@code BackupLocationCheck}
 * decides whether the files would survive the loss of their writer's disk. Start reading at {@code
 * BackupVerticle}, which connects them.
 */
package io.balsa.backup;
