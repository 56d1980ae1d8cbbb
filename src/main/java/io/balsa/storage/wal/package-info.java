/**
 * The write-ahead log of one member: entries, hard states and snapshot marks in one stream of
 * segments.
 *
 * <p>The caller opens a {@link io.balsa.storage.wal.Wal}, which reads everything once, and then
 * appends, one thread only. Between appends, or on another thread, it calls {@link
 * io.balsa.storage.wal.Wal#prepare} so that the next segment is ready before it is needed. The
 * first failed write or sync is the last call that a log answers.
 *
 * <p><b>Format.</b> A segment {@code %016x.wal} is a row of frames. A frame starts at a multiple of
 * eight bytes with a header ({@link io.balsa.storage.wal.Frame}) and holds one record ({@link
 * io.balsa.storage.wal.Record}): the first of a segment is its head, which repeats all that older
 * segments would say but for the entries, and has the segment's salt; then batches, each what one
 * {@link io.balsa.raft.message.Message.StorageAppend} made durable, whole or not at all; marks of
 * snapshots; and ends, which say that all before them was forced: one behind what was acknowledged,
 * once nobody waits, one where the log was closed in order, and one where it was opened. A segment
 * gets its name only after all before it and its own head were forced.
 *
 * <p><b>Salt.</b> Clients choose most of the bytes of a log, as values, and can foresee where they
 * will lie. So each segment has a random number of 64 bits, which the caller provides ({@link
 * io.balsa.storage.wal.WalOptions#salts}), and every header behind the head depends on it: no value
 * passes for a frame. The head itself does not need it. It is the first thing in its file, where no
 * value ever stands. A segment that was begun twice, because its first start failed, has the salt
 * of the second.
 *
 * <p><b>Versions.</b> The head says in which version its segment is written: 2, or 1 where release
 * 0.1.0 began it. Version 1 has no salt in the head, and 0 instead of it everywhere else. A log may
 * begin with such segments. The newest of them is written on until it is full, or until a snapshot
 * is marked while another segment is ready.
 *
 * <p><b>Length.</b> A segment has its full length from the start, unless it was begun while entries
 * were large ({@link io.balsa.storage.wal.GrowthPolicy}). Such a file ends with its last frame. The
 * reader treats the end of a file like zeros, so tears and rot are told apart in the same way.
 *
 * <p><b>Old bytes.</b> Behind the last frame stands whatever was there before: zeros in a new
 * segment, frames of another one where a released segment is written over. Checksums bind each
 * frame to its segment, its position and the frame before it, so that nothing old, moved or left
 * out reads as valid. Old bytes are these, and none is ever read:
 *
 * <ul>
 *   <li>Frames of a released segment: they are bound to its number and its salt.
 *   <li>The head of a start of this segment that failed before the segment had its name: the next
 *       try writes a head over it.
 *   <li>Batches of this segment that an earlier process did not finish. The first of them may be
 *       torn and the others whole. Opening the log writes an end in front of them, and forces it
 *       before anything else is written: they followed another frame, so they follow none now, even
 *       if the log writes the torn one again byte for byte, and even if a later write tears in the
 *       middle of their headers.
 * </ul>
 *
 * <p><b>Torn or rotten.</b> Each frame also tells how much of its segment was known to be forced
 * when it was written. Where reading stops, a later frame of this segment that vouches for the
 * place proves rot, which is never cut off. Old bytes vouch for nothing: what an unfinished batch
 * knew to be forced was read when the log was opened, and lies before the end that was written
 * then. Without a voucher the log ends there. It is a torn write that nobody was told of, and is
 * reported, if the header that stands there names the last frame as the one before it, or would be
 * valid if it did. Otherwise it is taken for old bytes, and is not reported: there a tear that took
 * the whole header cannot be told from no write at all.
 *
 * <p>The next batch vouches for a batch, and until it comes the end that {@link
 * io.balsa.storage.wal.Wal#vouch} appends as soon as those who waited have their answer. That end
 * is not forced by itself: it survives the death of the process at any time, and a loss of power
 * once anything was forced after it or the operating system wrote it back (30 seconds, by default,
 * on Linux). It costs no write of its own: the next batch begins in the same page. What is left is
 * one batch: the very last one before a loss of power. Rot in it, should that be in the same
 * seconds, is cut off as a tear, with a warning.
 *
 * <p>Start with {@link io.balsa.storage.wal.Wal}, then {@link io.balsa.storage.wal.WalReader}.
 */
package io.balsa.storage.wal;
