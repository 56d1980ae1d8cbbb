package io.balsa.sim;

import io.balsa.data.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * The values that clients write: each holds the id of its operation, so that no two are equal. Most
 * are small, few are large.
 */
final class Operations {
  private static final int VALUE_BYTES = 24;
  private static final int VALUE_BYTES_MAX = 50_000;

  private long last;

  /** The id of a new operation, from 1. */
  long next() {
    return ++last;
  }

  static Bytes value(long id) {
    byte[] value = new byte[length(id)];
    Arrays.fill(value, (byte) id);
    ByteBuffer.wrap(value).putLong(id);
    return Bytes.wrap(value);
  }

  private static int length(long id) {
    double chance = new SplittableRandom(id).nextDouble();
    return VALUE_BYTES + (int) ((VALUE_BYTES_MAX - VALUE_BYTES) * Math.pow(chance, 30));
  }

  static long idOf(Bytes value) {
    return ByteBuffer.wrap(value.slice(0, Long.BYTES).toArray()).getLong();
  }
}
