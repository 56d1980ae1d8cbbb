package io.balsa.discovery;

import java.util.List;

/** This member in a Hazelcast cluster, where the others see it. One thread; methods may block. */
interface Presence {
  /**
   * The members in sight. Call it about once a second, or the others may lose sight of this one.
   *
   * @throws RuntimeException if Hazelcast has stopped or failed; then {@link #leave}
   */
  List<Sighting> look();

  /** Takes this member out of sight, and releases everything. */
  void leave();
}
