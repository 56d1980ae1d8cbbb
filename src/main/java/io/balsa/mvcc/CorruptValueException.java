package io.balsa.mvcc;

/**
 * A value is corrupt on the disk and could not be repaired. Work that needs it fails; the store is
 * as it was before the step that threw, and other values can still be read.
 */
public final class CorruptValueException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** The message names file and byte, and the cure. */
  public CorruptValueException(String message) {
    super(message, null, false, false);
  }
}
