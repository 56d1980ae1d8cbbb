package io.balsa.bus;

/** A watch that is open at the replica. */
public interface WatchHandle {
  /**
   * The client has taken events of so many bytes, and as many may be sent anew. Until then they
   * take memory that all watches share.
   */
  void credit(long bytes);

  /** No more events are wanted. */
  void close();
}
