package io.balsa.discovery;

import java.util.List;
import java.util.Optional;

/** Finds the addresses of members. */
public interface Discovery {
  /**
   * The members that are in sight now, perhaps including this one. Addresses may be old, wrong or
   * missing, and a name may occur twice. Any thread; never blocks.
   */
  List<Sighting> sightings();

  /** Why no member can be found at present; empty while discovery works. */
  default Optional<String> failure() {
    return Optional.empty();
  }

  /** Whether the {@link #failure} may end by itself, as when many members start at once. */
  default boolean isFailureTransient() {
    return false;
  }
}
