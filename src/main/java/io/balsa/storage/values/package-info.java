/**
 * The values of one member's state, which may be more than fits into memory: append-only segments
 * that are written once and read by position.
 *
 * <p>The caller fills an array with records ({@link io.balsa.storage.values.ValueRecord#put}) and
 * appends it to a segment ({@link io.balsa.storage.values.ValueFiles#write}). It keeps the place
 * and the length of each value: the files do not tell them. Before a snapshot may name places, it
 * calls {@link io.balsa.storage.values.ValueFiles#force}. It deletes a segment once neither the
 * state nor a snapshot names a place in it.
 *
 * <p><b>Format.</b> A segment {@code %016x.values} is a row of records without head, padding or
 * end. A record is a checksum and a value. The place of a record is a number: the upper 32 bits are
 * its segment, from 1 on, the lower 32 bits where in the segment it begins, below 2^31. The
 * checksum covers the place too, so that a value in the wrong place is found. The files do not say
 * in which version of the format they are: what names the places has to.
 *
 * <p><b>After a crash</b> everything is there that was written before the last finished {@code
 * force} began. Later values may be there, torn or missing, and a segment that was deleted or
 * replaced since then may be back. The log still has the later values. The caller writes them again
 * as it applies the log, and begins a new segment for that: it cannot go on in the middle of an old
 * one. It deletes the segments that nothing names.
 *
 * <table>
 * <caption>What is detected, and what becomes of it</caption>
 * <tr><th>what</th><th>what happens</th></tr>
 * <tr><td>a changed bit, a value that is cut off or in the wrong place, a wrong length</td><td>a
 * {@link io.balsa.storage.file.DamagedException} names file and byte when the value is read; nothing
 * is changed, other values can still be read, and {@link
 * io.balsa.storage.values.ValueFiles#repair} writes a copy over it</td></tr>
 * <tr><td>a missing segment</td><td>a {@link io.balsa.storage.file.StorageException} names
 * it</td></tr>
 * <tr><td>damage in a value that is not read</td><td>nothing: it is not detected before {@code balsa
 * wal verify} reads all</td></tr>
 * <tr><td>a segment that came back in place of the one that replaced it</td><td>not detected where
 * both have a value of the same length in the same place: read only values that were written since
 * the start, or forced before it</td></tr>
 * </table>
 *
 * <p><b>Interrupts.</b> No thread that reads or writes here may be interrupted: the JVM then closes
 * the file for all threads. Those that read the same segment get a {@link
 * io.balsa.storage.file.StorageException}, and the next read opens it again. An interrupted write
 * has failed, which is final.
 *
 * <p>Start with {@link io.balsa.storage.values.ValueFiles}.
 */
package io.balsa.storage.values;
