package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.Optional;

/**
 * What a managed member remembers of the last time that it had a leader, which its log cannot tell.
 * It decides whether the member may give its data up for a successor's.
 *
 * @param restore that its settings had then
 * @param wroteMillis no client's write was applied after this time of day
 * @param recovery the setting "recover" at that time, which is the empty text for none. Absent from
 *     a record of 0.6.0
 */
public record ServiceRecord(
    Optional<RestoreRequest> restore, long wroteMillis, Optional<String> recovery) {
  /** The scratch file that keeps it. */
  public static final String FILE = "service";

  /** Returns the stored form of the setting {@code recover}. */
  public static Optional<String> recoveryOf(Optional<RecoveryRequest> setting) {
    return Optional.of(setting.map(RecoveryRequest::toString).orElse(""));
  }

  /** Returns whether the member is known not to have had this value while it had a leader. */
  public boolean lacks(RecoveryRequest value) {
    return recovery.isPresent() && !recovery.get().equals(value.toString());
  }

  public Bytes encode() {
    ByteWriter writer = new ByteWriter(64).fixed64(wroteMillis).bool(restore.isPresent());
    restore.ifPresent(it -> it.encode(writer));
    recovery.ifPresent(writer::text);
    return writer.toBytes();
  }

  public static ServiceRecord decode(Bytes bytes) throws MalformedException {
    ByteReader reader = new ByteReader(bytes);
    long wroteMillis = reader.fixed64();
    return new ServiceRecord(
        reader.bool() ? Optional.of(RestoreRequest.decode(reader)) : Optional.empty(),
        wroteMillis,
        reader.remaining() > 0 ? Optional.of(reader.text()) : Optional.empty());
  }
}
