package io.balsa.restore;

import io.balsa.data.ByteReader;
import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.OtherVersionException;
import io.balsa.engine.BackupLabel;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.Values;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Reads a backup as release 0.1.0 wrote it, in parts that were cut anywhere.
 *
 * <p>It is a row of frames, each of four bytes of length and that many bytes: a description of
 * where it comes from, the content of a snapshot, and a frame of length 0; then zeros. The
 * description begins with the version.
 */
final class FramedBackup {
  private static final long MAGIC = 0x4b434241534c4142L; // BALSABCK, as it stands in the file.
  private static final int FORMAT_VERSION = 1;
  private static final int FRAME_BYTES_MAX = 1 << 30;
  private static final int ORIGIN_BYTES_MAX = 512;

  private final Values values;
  private Bytes partial = Bytes.EMPTY; // The beginning of a frame that is not whole.
  private Backup.Origin origin;
  private StateMachine.Loader state;
  private boolean ended;

  /** Begins to read one whose values are added there. */
  FramedBackup(Values values) {
    this.values = values;
  }

  /** Whether the file is one of these. */
  static boolean isAt(StoreFile file) throws IOException {
    ByteBuffer magic = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return file.read(magic, Integer.BYTES) == Long.BYTES && magic.getLong(0) == MAGIC;
  }

  /** Takes the next bytes. */
  void accept(Bytes part) throws MalformedException {
    Bytes bytes = partial.append(part);
    int position = 0;
    while (!ended && bytes.length() - position >= Integer.BYTES) {
      int length = new ByteReader(bytes.slice(position, Integer.BYTES)).fixed32();
      if (length < 0 || length > FRAME_BYTES_MAX || (origin == null && length > ORIGIN_BYTES_MAX)) {
        throw new MalformedException("not a snapshot of Balsa");
      }
      int whole = Integer.BYTES + length;
      if (bytes.length() - position < whole) {
        break;
      }
      acceptFrame(bytes.slice(position, whole));
      position += whole;
    }
    partial = ended ? Bytes.EMPTY : bytes.slice(position, bytes.length() - position);
  }

  private void acceptFrame(Bytes framed) throws MalformedException {
    int length = framed.length() - Integer.BYTES;
    if (origin == null) {
      origin = readOrigin(framed.slice(Integer.BYTES, length));
      // The members of the old cluster are of no interest, so neither is who of them votes.
      state =
          new StateMachine.Loader(
              new Snapshot(origin.applied(), ConfState.ofVoters(List.of())), values);
    } else if (length == 0) {
      ended = true;
    } else {
      state.accept(framed);
    }
  }

  private static Backup.Origin readOrigin(Bytes frame) throws MalformedException {
    ByteReader reader = new ByteReader(frame);
    if (frame.length() < Long.BYTES || reader.fixed64() != MAGIC) {
      throw new MalformedException("not a snapshot of Balsa");
    }
    int version = reader.u8();
    if (version != FORMAT_VERSION) {
      throw new OtherVersionException(version, FORMAT_VERSION);
    }
    long clusterId = reader.fixed64();
    EntryId applied = new EntryId(reader.varint(), reader.varint());
    reader.expectEnd();
    return new Backup.Origin(clusterId, applied, BackupLabel.NONE);
  }

  /**
   * The backup, once all is in.
   *
   * @throws MalformedException if something is missing
   */
  Backup finish() throws MalformedException {
    if (!ended) {
      throw new MalformedException("it ends early");
    }
    return new Backup(origin, state.finish());
  }
}
