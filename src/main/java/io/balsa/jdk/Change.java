package io.balsa.jdk;

import java.util.Optional;

/**
 * A put or a deletion of one key.
 *
 * @param isDelete whether the key was deleted
 * @param item the key after the change; a deletion has only the key and its mod revision
 * @param previous the key before the change, if it existed and the watch uses {@link
 *     Watch#withPrevious}; otherwise empty. It may also be empty if the change is at or below the
 *     compaction revision.
 */
public record Change(boolean isDelete, Item item, Optional<Item> previous) {
  static Change of(io.balsa.client.Change change) {
    return new Change(
        change.isDelete(),
        new Item(change.item()),
        Optional.ofNullable(change.previous()).map(Item::new));
  }
}
