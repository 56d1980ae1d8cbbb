/**
 * What reads and writes the files of one member while it runs, and the cache of its values.
 *
 * <p>The {@link io.balsa.engine.disk.DiskWriter} makes the log durable, and stores received
 * snapshots with their values in value files. The {@link io.balsa.engine.disk.ValueKeeper} writes
 * and reads values, and reads snapshots for other members. The caller runs each of them on a thread
 * of its own, which may wait for the disk. A {@link io.balsa.storage.file.StorageException} from
 * either is final: the member must stop.
 *
 * <p>{@link io.balsa.engine.disk.StoredValues} belongs to the replica's thread and never waits: it
 * keeps recent values in memory and asks the keeper for the others.
 *
 * <p>Start with {@link io.balsa.engine.disk.DiskWriter} for the log, and with {@link
 * io.balsa.engine.disk.StoredValues} for values.
 */
package io.balsa.engine.disk;
