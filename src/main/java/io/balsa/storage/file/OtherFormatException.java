package io.balsa.storage.file;

/**
 * Thrown when a file has a format version that this release cannot read. It does not mean that the
 * file is corrupt.
 */
public final class OtherFormatException extends StorageException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception with a message that names the file and both versions. */
  public OtherFormatException(String message) {
    super(message);
  }
}
