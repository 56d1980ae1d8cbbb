package io.balsa.jdk;

import io.balsa.client.WatchOptions;

/**
 * The keys to watch, and the revision to start from; by default, only future changes. Immutable.
 */
public final class Watch {
  private final WatchOptions options;

  private Watch(WatchOptions options) {
    this.options = options;
  }

  /** Watches one key. */
  public static Watch key(String key) {
    return new Watch(WatchOptions.ofKey(key));
  }

  /** Watches all keys with a prefix; the empty prefix matches every key. */
  public static Watch prefix(String prefix) {
    return new Watch(WatchOptions.ofPrefix(prefix));
  }

  /** Returns a copy that starts at this revision, inclusive. The revision must not be compacted. */
  public Watch from(long revision) {
    return new Watch(options().setFrom(revision));
  }

  /** Returns a copy that includes the {@link Change#previous} item in each change. */
  public Watch withPrevious() {
    return new Watch(options().setPrevious(true));
  }

  WatchOptions options() {
    return new WatchOptions(options);
  }
}
