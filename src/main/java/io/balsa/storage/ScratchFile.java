package io.balsa.storage;

import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small content beside the log that is replaced often. It is overwritten in place and never
 * forced: changing a directory or waiting for the disk would hold up the log. A process that is
 * killed leaves this content or the one before; a loss of power may leave none. One thread at a
 * time.
 */
public final class ScratchFile {
  /** The longest content. */
  public static final int BYTES_MAX = 32 << 10;

  private static final int HEADER_BYTES = 2 * Integer.BYTES + Long.BYTES;
  // Two, so that one is whole while the other is written. The even numbers go to the first.
  private static final int SLOTS = 2;
  private static final int SLOT_BYTES = HEADER_BYTES + BYTES_MAX;

  private final FileSystem files;
  private final Path path;
  private Slot newest; // Null before the first look.
  private boolean wasWritten;

  private record Slot(long number, Bytes content) {
    static final Slot NONE = new Slot(0, null);
  }

  ScratchFile(FileSystem files, Path path) {
    this.files = files;
    this.path = path;
  }

  /** The content that was written last; empty if none was, or none is whole. */
  public Optional<Bytes> read() throws StorageException {
    try {
      if (newest == null) {
        newest = files.exists(path) ? find() : Slot.NONE;
      }
      return Optional.ofNullable(newest.content());
    } catch (IOException e) {
      throw new StorageException("storage: cannot read " + path, e);
    }
  }

  /** Returns whether the file has been written, but no content in it is whole. */
  public boolean isCorrupt() throws StorageException {
    return read().isEmpty() && wasWritten;
  }

  private Slot find() throws IOException {
    Slot found = Slot.NONE;
    try (StoreFile file = files.openForRead(path)) {
      for (int i = 0; i < SLOTS; i++) {
        ByteBuffer slot = ByteBuffer.allocate(SLOT_BYTES);
        file.read(slot, (long) i * SLOT_BYTES);
        slot.rewind();
        int checksum = slot.getInt();
        int length = slot.getInt();
        long number = slot.getLong();
        wasWritten |= checksum != 0 || length != 0 || number != 0;
        if (number > found.number() && length >= 0 && length <= BYTES_MAX) {
          Bytes content = Bytes.copyOf(slot.array(), HEADER_BYTES, length);
          found = checksum == checksum(number, content) ? new Slot(number, content) : found;
        }
      }
    }
    return found;
  }

  /** Replaces the content. */
  public void write(Bytes content) throws StorageException {
    Checks.argument(content.length() <= BYTES_MAX, "content too long: %d", content.length());
    read();
    long number = newest.number() + 1;
    ByteBuffer slot = ByteBuffer.allocate(HEADER_BYTES + content.length());
    slot.putInt(checksum(number, content)).putInt(content.length()).putLong(number);
    slot.put(content.unsafeBuffer()).flip();
    try (StoreFile file = files.exists(path) ? files.open(path) : files.create(path)) {
      file.write(slot, number % SLOTS * SLOT_BYTES);
    } catch (IOException e) {
      throw new StorageException("storage: cannot write " + path, e);
    }
    newest = new Slot(number, content);
  }

  private static int checksum(long number, Bytes content) {
    CRC32C crc = new CRC32C();
    crc.update(new ByteWriter(Long.BYTES).fixed64(number).toArray());
    crc.update(content.unsafeBuffer());
    return (int) crc.getValue();
  }
}
