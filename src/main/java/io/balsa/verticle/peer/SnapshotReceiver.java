package io.balsa.verticle.peer;

import io.balsa.data.MalformedException;
import io.balsa.engine.SnapshotIo;
import io.balsa.engine.membership.identity.PeerGate;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.wire.Frame;
import java.util.function.Consumer;

/**
 * Receives the snapshots of one member, one at a time. A new stream replaces the last one, and
 * resumes the same snapshot where it ended. The stream is paused while the disk writes a part. When
 * the snapshot is durable, the raft loop gets the message from the head of the stream.
 */
final class SnapshotReceiver {
  private final long origin;
  private final SnapshotDisk disk;
  private final Consumer<Message> raft;

  // The unfinished snapshot on disk. It outlives a stream.
  private Snapshot snapshot;
  private long nextOffset;
  private boolean writing;

  private InboundStream stream;
  private Message.InstallSnapshot install; // Null until the head of the stream has arrived.

  /**
   * @param origin the member that sends
   * @param raft takes the message of a snapshot that is durable here
   */
  SnapshotReceiver(long origin, SnapshotDisk disk, Consumer<Message> raft) {
    this.origin = origin;
    this.disk = disk;
    this.raft = raft;
  }

  void opened(InboundStream opened) {
    InboundStream older = stream;
    stream = opened;
    install = null;
    if (older != null) {
      older.refuse("superseded by a newer snapshot stream");
    }
  }

  void received(InboundStream from, Frame frame) throws MalformedException {
    if (from != stream) {
      return;
    }
    if (frame instanceof Frame.Install head && install == null) {
      install = head.message();
      if (!writing) { // Otherwise the offset is known only when the disk has finished.
        begin();
      }
    } else if (frame instanceof Frame.Part part && install != null && !writing) {
      write(part);
    } else {
      throw new MalformedException(
          "snapshot stream: frame out of order: " + frame.getClass().getSimpleName());
    }
  }

  void ended(InboundStream from) {
    if (from == stream) {
      stream = null;
      install = null;
    }
  }

  /** The sender is no longer a member. */
  void removed() {
    if (stream != null) {
      stream.refuse(PeerGate.removal(origin));
    }
  }

  /** Whether there is neither a stream nor an unfinished snapshot. */
  boolean isIdle() {
    return stream == null && snapshot == null;
  }

  private void begin() {
    if (!install.snapshot().equals(snapshot)) {
      snapshot = install.snapshot();
      nextOffset = 0;
    }
    stream.write(new Frame.Progress(nextOffset, false));
  }

  private void write(Frame.Part part) throws MalformedException {
    if (part.offset() != nextOffset) {
      throw new MalformedException(
          "snapshot stream: expected offset " + nextOffset + ", found " + part.offset());
    }
    writing = true;
    stream.pause();
    Message.InstallSnapshot head = install;
    disk.write(
        origin, snapshot, nextOffset, part.data(), part.end(), answer -> written(answer, head));
  }

  /**
   * @param head the head of the stream of this part, which may have ended
   */
  private void written(SnapshotIo answer, Message.InstallSnapshot head) {
    writing = false;
    boolean failed = !(answer instanceof SnapshotIo.Written);
    boolean durable = false;
    if (answer instanceof SnapshotIo.Written written) {
      nextOffset = written.nextOffset();
      durable = written.durable();
    }
    if (durable) {
      raft.accept(head);
    }
    if (durable || failed) {
      snapshot = null;
    }
    if (install == head) {
      answer(stream, failed ? "snapshot not written: " + answer : null, durable);
    } else if (install != null) {
      begin();
    }
  }

  /** Takes the stream as a parameter, because each of these calls may end it. */
  private void answer(InboundStream to, String failure, boolean durable) {
    if (failure != null) {
      to.refuse(failure);
      return;
    }
    to.write(new Frame.Progress(nextOffset, durable));
    if (durable) {
      to.finish();
    } else {
      to.resume();
    }
  }
}
