package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.Optional;

/**
 * Records when a member last applied a client's write, and which restore and recovery settings it
 * had when it last knew a leader. The Raft log holds neither fact.
 *
 * <p>In managed mode, a member uses this record to decide whether it may give up its data and join
 * a cluster that was restored or recovered without it.
 *
 * @param restore the setting {@code restore-from} when the member last knew a leader
 * @param wroteMillis a wall-clock time after which the member applied no client's write
 * @param recovery the setting "recover" when the member last knew a leader, or the empty string if
 *     it was not set. It is absent from records that release 0.6.0 wrote
 */
public record ServiceRecord(
    Optional<RestoreRequest> restore, long wroteMillis, Optional<String> recovery) {
  /** The name of the scratch file that stores the record. */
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
