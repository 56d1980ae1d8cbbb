package io.balsa.wire;

import io.balsa.data.Checks;
import io.balsa.data.MalformedException;
import io.balsa.raft.message.Message;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Converts Raft messages to bytes and back, for applications that run a {@link
 * io.balsa.raft.RawNode} over their own transport. Thread-safe. Arguments must not be null. Needs
 * {@code protobuf-java} at run time.
 *
 * <p>The format is the one that Balsa's members use, so later releases can decode it. It has no
 * length prefix, checksum or authentication: those are the transport's job.
 */
public final class MessageCodec {
  private MessageCodec() {}

  /**
   * Encodes a message for another member. An {@link Message.InstallSnapshot} holds only the
   * snapshot's metadata, so the transport must send the content too.
   *
   * @throws IllegalArgumentException if the message is to or from a local storage thread, or is a
   *     {@link Message.Signal}
   */
  public static byte[] encode(Message message) {
    Checks.argument(
        !isStorageThread(message.from()) && !isStorageThread(message.to()),
        "codec: a message to or from a storage thread must stay on its member: %s",
        message.getClass().getSimpleName());
    Checks.argument(
        !(message instanceof Message.Signal),
        "codec: a signal has no public encoding: %s",
        message);
    ByteBuffer frame = Wire.encode(new Frame.Batch(List.of(message)));
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return bytes;
  }

  /**
   * Decodes the result of one call of {@link #encode}. The message does not share memory with
   * {@code bytes}.
   *
   * @throws MalformedException if the bytes are not an encoded message, or are of a message type
   *     that only a later release knows. The caller can treat the message as lost.
   */
  public static Message decode(byte[] bytes) throws MalformedException {
    if (Wire.decode(ByteBuffer.wrap(bytes)) instanceof Frame.Batch batch
        && batch.messages().size() == 1
        && !(batch.messages().get(0) instanceof Message.Signal)) {
      return batch.messages().get(0);
    }
    throw new MalformedException(
        "codec: expected exactly one message of a known kind in " + bytes.length + " bytes");
  }

  private static boolean isStorageThread(long id) {
    return id == Message.APPEND_THREAD || id == Message.APPLY_THREAD;
  }
}
