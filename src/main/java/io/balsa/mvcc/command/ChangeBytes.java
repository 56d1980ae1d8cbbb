package io.balsa.mvcc.command;

/**
 * How many bytes a change takes in the message that a caller writes. With it a caller can announce
 * the length of a revision that it sends in parts. Called on the store's thread.
 */
@FunctionalInterface
public interface ChangeBytes {
  /** For a caller that announces no length. */
  ChangeBytes NONE = (withoutValues, valueLength, previousLength) -> 0;

  /**
   * The length of one change.
   *
   * @param withoutValues the change, whose values were not read
   * @param previousLength the length of the value before; 0 if the change has no previous item
   */
  long of(Change withoutValues, int valueLength, int previousLength);
}
