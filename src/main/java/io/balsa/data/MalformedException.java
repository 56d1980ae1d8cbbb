package io.balsa.data;

/** Thrown when bytes from a file or a peer do not match their format. */
public class MalformedException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message should say what was read, found and expected. */
  public MalformedException(String message) {
    super(message);
  }
}
