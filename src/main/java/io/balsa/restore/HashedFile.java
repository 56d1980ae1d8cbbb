package io.balsa.restore;

import io.balsa.data.Sha256;
import io.balsa.engine.backup.Progress;
import io.balsa.storage.file.ReadOnlyFile;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * Computes a file's SHA-256 while a reader walks through the file. The hash follows closely behind
 * the reader, so it finds the bytes in the file's cache, and a remote file is downloaded only once.
 * The result covers every byte, whatever the reader reads or skips. This class is not thread-safe.
 */
final class HashedFile implements ReadOnlyFile {
  private static final int PART_BYTES = 64 * 1024;

  private final StoreFile file;
  private final long length;
  private final MessageDigest digest = Sha256.digest();
  private final ByteBuffer part = ByteBuffer.allocate(PART_BYTES);
  private long lastRead;
  private long passed; // The reader has no further use for the bytes before this position.
  private long hashed;

  /** Hashes the first {@code length} bytes of the file. */
  HashedFile(StoreFile file, long length) {
    this.file = file;
    this.length = length;
  }

  /** Lets the hash advance to the latest read. Do not call this after a jump to an index page. */
  void catchUp() {
    passed = lastRead;
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    while (hashed + PART_BYTES <= passed) {
      hashPart();
    }
    lastRead = position;
    return file.read(target, position);
  }

  /** Hashes the remaining bytes, and returns the result. */
  byte[] finish(Progress progress) throws IOException, StorageException {
    while (hashed < length) {
      hashPart();
      progress.reached(hashed, length);
    }
    return digest.digest();
  }

  private void hashPart() throws IOException {
    part.clear().limit((int) Math.min(PART_BYTES, length - hashed));
    if (file.read(part, hashed) < part.limit()) {
      throw new EOFException("the file became shorter");
    }
    hashed += part.limit();
    digest.update(part.flip());
  }

  @Override
  public long size() throws IOException {
    return file.size();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
