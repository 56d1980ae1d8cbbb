package io.balsa.jdk;

import io.vertx.core.buffer.Buffer;

/** A condition of a {@link Txn}. A missing key has version and revisions 0. Immutable. */
public final class Condition {
  private final io.balsa.client.Condition condition;

  Condition(io.balsa.client.Condition condition) {
    this.condition = condition;
  }

  /** Tests that the key exists. */
  public static Condition exists(String key) {
    return new Condition(io.balsa.client.Condition.exists(key));
  }

  /** Tests that the key does not exist. */
  public static Condition missing(String key) {
    return new Condition(io.balsa.client.Condition.missing(key));
  }

  /** Tests that the key exists and has this string value. */
  public static Condition valueIs(String key, String value) {
    return new Condition(io.balsa.client.Condition.valueIs(key, value));
  }

  /** Tests that the key exists and has this binary value. */
  public static Condition valueIs(String key, byte[] value) {
    return new Condition(io.balsa.client.Condition.valueIs(key, Buffer.buffer(value)));
  }

  /** Tests that the key was last changed at this revision: the condition for compare-and-swap. */
  public static Condition modRevisionIs(String key, long revision) {
    return new Condition(io.balsa.client.Condition.modRevisionIs(key, revision));
  }

  /** Tests that the key was created at this revision, and has not been deleted since. */
  public static Condition createRevisionIs(String key, long revision) {
    return new Condition(io.balsa.client.Condition.createRevisionIs(key, revision));
  }

  /** Tests that the key has this {@link Item#version}. */
  public static Condition versionIs(String key, long version) {
    return new Condition(io.balsa.client.Condition.versionIs(key, version));
  }

  io.balsa.client.Condition toClient() {
    return condition;
  }
}
