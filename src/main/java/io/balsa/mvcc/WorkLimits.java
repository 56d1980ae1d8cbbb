package io.balsa.mvcc;

/**
 * What one write may read before it is refused. All other writes wait meanwhile, on every member.
 * The limits are part of the meaning of an entry: they count keys and lengths, never a cache or a
 * clock, and change only with the cluster version.
 *
 * @param comparisons of one key with one condition, beyond two for each key of the store
 * @param valueBytes of values that are compared or kept, each with {@value #VALUE_OVERHEAD_BYTES}
 *     more; a value that its length decides is not read
 */
public record WorkLimits(long comparisons, long valueBytes) {
  /** Of reads, which hold up nobody, and of writes before cluster version 3. */
  public static final WorkLimits NONE = new WorkLimits(Long.MAX_VALUE / 2, Long.MAX_VALUE);

  /** Of writes from cluster version 3 on. */
  public static final WorkLimits WRITES = new WorkLimits(1_000_000, 64 << 20);

  static final int VALUE_OVERHEAD_BYTES = 32;
}
