package io.balsa.jdk;

import io.balsa.client.WatchEvent;
import java.util.List;

/**
 * The changes of the watched keys in one revision.
 *
 * @param revision a watch that resumes after this event starts {@link Watch#from} the next one
 * @param changes in the order in which they were made
 */
public record Event(long revision, List<Change> changes) {
  /** Copies the list. */
  public Event {
    changes = List.copyOf(changes);
  }

  static Event of(WatchEvent event) {
    return new Event(event.revision(), event.changes().stream().map(Change::of).toList());
  }
}
