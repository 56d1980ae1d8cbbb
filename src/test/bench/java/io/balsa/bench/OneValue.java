package io.balsa.bench;

import io.balsa.data.Bytes;
import io.balsa.mvcc.Values;

/** Finds the same value everywhere, so that a benchmark measures the index alone. */
final class OneValue implements Values {
  private final Bytes value;
  private long end = 1L << 32;

  OneValue(Bytes value) {
    this.value = value;
  }

  @Override
  public long add(Bytes added) {
    end += added.length();
    return end;
  }

  @Override
  public Bytes find(long place, int length) {
    return value;
  }
}
