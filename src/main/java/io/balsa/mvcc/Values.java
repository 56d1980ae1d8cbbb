package io.balsa.mvcc;

import io.balsa.data.Bytes;

/**
 * Where the values of a store lie: beside it, for they may be more than fits into memory. Used on
 * the store's own thread, and never waits.
 *
 * <p>A value that is not in memory is noted as missing. The step that needs it ends there, and the
 * work goes on once the caller of the store has had the missing values fetched.
 */
public interface Values {
  /** The place of every empty value. */
  long NOWHERE = 0;

  /**
   * Keeps a value that is not empty.
   *
   * @return its place, above 0; there it is at hand until the work under way is done
   */
  long add(Bytes value);

  /**
   * The value that was added at {@code place}, or null if it is not at hand: then it is noted as
   * missing.
   *
   * @param length of the value
   * @throws CorruptValueException if it cannot be had
   */
  Bytes find(long place, int length);
}
