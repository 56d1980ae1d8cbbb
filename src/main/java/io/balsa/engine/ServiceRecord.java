package io.balsa.engine;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import java.util.Optional;

/**
 * Records facts that tell a member whether it may give up its data and join a cluster that has
 * replaced its own ({@code membership=managed}).
 *
 * <p>An operator replaces a failed cluster with one of two settings: {@code restore-from} uses a
 * backup, and {@code --recover} uses one surviving member's data. A member of the old cluster may
 * come back afterwards. It then needs two facts that its Raft log lacks:
 *
 * <ul>
 *   <li>When it last applied a client's write. If that was after the new cluster began, the old
 *       cluster was still in use, so the member does not join.
 *   <li>The values that the two settings had when it last knew a leader. A value that was set since
 *       then is the operator's response to this failure. For example, a new {@code restore-from}
 *       lets the member give up writes that the backup lacks.
 * </ul>
 *
 * @param restore the value that {@code restore-from} had, if any
 * @param wroteMillis a wall-clock time at or after the last client write that the member applied
 * @param recovery the value that {@code --recover} had, or "" if it had none. An empty {@code
 *     Optional} means unknown, because release 0.6.0 did not store this value
 */
public record ServiceRecord(
    Optional<RestoreRequest> restore, long wroteMillis, Optional<String> recovery) {
  /** The name of the scratch file that stores the record. */
  public static final String FILE = "service";

  /** Returns the stored form of the setting {@code --recover}. */
  public static Optional<String> recoveryOf(Optional<RecoveryRequest> setting) {
    return Optional.of(setting.map(RecoveryRequest::toString).orElse(""));
  }

  /** Returns whether the member is known not to have had this value while it had a leader. */
  public boolean lacks(RecoveryRequest value) {
    return recovery.isPresent() && !recovery.get().equals(value.toString());
  }

  /** Returns whether the member did not have this request when it last had a leader. */
  public boolean lacks(RestoreRequest request) {
    return restore.filter(request::isSame).isEmpty();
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
