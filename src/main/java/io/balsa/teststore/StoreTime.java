package io.balsa.teststore;

/** Marks an instance of a test store, for adapters that measure time outside the client. */
public interface StoreTime {
  /** Reads the store's clock, for use in place of {@link System#nanoTime}. */
  long nanos();
}
