package io.balsa.data;

/** Bytes are in another version of their format than this release reads. That is no damage. */
public final class OtherVersionException extends MalformedException {
  private static final long serialVersionUID = 1L;

  /** Names both versions, and what to do about it. */
  public OtherVersionException(long found, long read) {
    super(text(found, read));
  }

  /** The message, for those who say where it was found. */
  public static String text(long found, long read) {
    return Text.format(
        "format version %d, this release reads %d: use the release that wrote it, or a newer one",
        found, read);
  }
}
