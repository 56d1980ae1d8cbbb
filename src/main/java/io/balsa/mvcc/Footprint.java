package io.balsa.mvcc;

/**
 * The size of live keys by a fixed formula, so that applying an entry may depend on it. The formula
 * is close to what the quotas count, and changes only with the cluster version.
 *
 * @param bytes of keys and values
 * @param indexBytes of the keys in memory, with room to delete them
 */
public record Footprint(long bytes, long indexBytes) {
  private static final int KEY_OVERHEAD_BYTES = 48;

  /** Of so many keys, or of a difference. */
  static Footprint of(long keys, long keyBytes, long valueBytes) {
    long indexBytes = 2 * (KEY_OVERHEAD_BYTES * keys + keyBytes);
    return new Footprint(indexBytes + valueBytes, indexBytes);
  }

  /** Whether this may grow by so much without passing the ceiling. It may always shrink. */
  public boolean hasRoom(Footprint growth, Footprint ceiling) {
    return (growth.bytes <= 0 || bytes + growth.bytes <= ceiling.bytes)
        && (growth.indexBytes <= 0 || indexBytes + growth.indexBytes <= ceiling.indexBytes);
  }
}
