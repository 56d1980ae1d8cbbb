package io.balsa.data;

/** Tells the keys that Balsa's own features write, such as locks, from the application's keys. */
public final class OwnKeys {
  /** The prefix of Balsa's own keys. */
  public static final String PREFIX = "balsa/";

  private OwnKeys() {}
}
