package io.balsa.jdk;

import io.balsa.client.WatchEvent;
import java.util.List;

/**
 * The changes of the watched keys in one revision.
 *
 * @param revision the revision of the changes; to resume after this event, pass {@code revision +
 *     1} to {@link Watch#from}
 * @param changes the changes, in the order in which they were made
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
