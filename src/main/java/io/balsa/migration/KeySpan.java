package io.balsa.migration;

import com.google.protobuf.ByteString;

/**
 * A range of keys, in etcd's convention.
 *
 * @param end exclusive; one zero byte for no end
 */
record KeySpan(ByteString key, ByteString end) {
  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  /** All keys with this prefix; every key if {@code prefix} is empty. */
  static KeySpan of(ByteString prefix) {
    for (int i = prefix.size() - 1; i >= 0; i--) {
      int last = prefix.byteAt(i) & 0xff;
      if (last != 0xff) {
        ByteString next = ByteString.copyFrom(new byte[] {(byte) (last + 1)});
        return new KeySpan(prefix, prefix.substring(0, i).concat(next));
      }
    }
    return new KeySpan(prefix.isEmpty() ? ZERO : prefix, ZERO);
  }

  /** Whether the end lies above a key. */
  boolean endsAfter(ByteString other) {
    return end.equals(ZERO)
        || ByteString.unsignedLexicographicalComparator().compare(other, end) < 0;
  }

  /** The keys of the range after {@code last}. */
  KeySpan after(ByteString last) {
    return new KeySpan(last.concat(ZERO), end);
  }
}
