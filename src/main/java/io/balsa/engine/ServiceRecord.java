package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.Optional;

/**
 * Records two facts that a member's Raft log lacks: when the member last applied a client's write,
 * and which disaster recovery settings it had when it last knew a leader.
 *
 * <p>An operator uses those settings to replace a failed cluster, either from a backup ({@code
 * restore-from}) or from one survivor's data ({@code recover}). A member of the old cluster may
 * come back afterwards. With automatic membership ({@code membership=managed}), it uses this record
 * to decide whether it may give up its data and join the new cluster.
 *
 * @param restore the value that {@code restore-from} had, if any
 * @param wroteMillis a wall-clock time at or after the last client write that the member applied
 * @param recovery the value that "recover" had, or "" if it had none. An empty {@code Optional}
 *     means unknown, because release 0.6.0 did not store this value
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
