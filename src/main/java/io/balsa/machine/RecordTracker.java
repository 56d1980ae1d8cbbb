package io.balsa.machine;

/**
 * Follows the decoder or encoder through one value, to learn or supply the components of its
 * records that this code does not know. The default methods do nothing.
 */
interface RecordTracker {
  RecordTracker NONE = new RecordTracker() {};

  /**
   * Descends into a part of the current value, until {@link #leave}.
   *
   * @param step a string for a component or a map's key, and an integer for an element's index
   */
  default void enter(Object step) {}

  default void leave() {}

  default void beginReading(Class<?> type) {}

  /**
   * Takes an unknown component of the record that is being read.
   *
   * @param isSet false if its value is null, zero, false or empty
   */
  default void unknownComponent(String name, String json, boolean isSet) {}

  /** Notes that the set that is being read has dropped an element, because it equals another. */
  default void duplicateElement() {}

  default void endReading(Object record) {}

  /** Returns the JSON fields to write after the record's own components; empty for none. */
  default String beginWriting(RecordShape shape, Object record) {
    return "";
  }
}
