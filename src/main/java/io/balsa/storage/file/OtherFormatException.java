package io.balsa.storage.file;

/** A file is in another version of its format than this release reads. That is no damage. */
public final class OtherFormatException extends StorageException {
  private static final long serialVersionUID = 1L;

  /** The message names the file and both versions. */
  public OtherFormatException(String message) {
    super(message);
  }
}
