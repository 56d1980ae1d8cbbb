package io.balsa.storage.file;

import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;

/** A {@link StoreFile} that can only be read, such as a backup in a bucket. */
public interface ReadOnlyFile extends StoreFile {
  @Override
  default void write(ByteBuffer source, long position) {
    throw new NonWritableChannelException();
  }

  @Override
  default void force(boolean metadata) {
    throw new NonWritableChannelException();
  }
}
