package io.balsa.engine.machine;

import java.time.Duration;

/**
 * What one command or query may do. The limits count what the index knows, never a cache or a
 * clock. Entries of cluster version 3 depend on them.
 */
final class MachineLimits {
  static final int KEY_BYTES = 1_024;
  static final int LOOKUPS = 1_000;
  static final int READ_KEYS = 10_000;
  static final int READ_BYTES = 4 << 20;
  static final int WRITTEN_KEYS = 512;
  static final int WRITTEN_BYTES = 1 << 20;
  static final int RESULT_BYTES = 32 << 10; // A session remembers every such result.
  static final Duration DELAY = Duration.ofDays(36_525);

  private MachineLimits() {}
}
