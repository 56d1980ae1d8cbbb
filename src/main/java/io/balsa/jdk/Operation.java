package io.balsa.jdk;

import io.vertx.core.buffer.Buffer;

/** A read or a write in a {@link Txn}. Reads see the writes before them. Immutable. */
public final class Operation {
  private final io.balsa.client.Operation operation;

  private Operation(io.balsa.client.Operation operation) {
    this.operation = operation;
  }

  /** Writes a string value. */
  public static Operation put(String key, String value) {
    return new Operation(io.balsa.client.Operation.put(key, value));
  }

  /** Writes a binary value. */
  public static Operation put(String key, byte[] value) {
    return new Operation(io.balsa.client.Operation.put(key, Buffer.buffer(value)));
  }

  /** Writes a string value, and attaches the key to a lease. */
  public static Operation put(String key, String value, Lease lease) {
    return new Operation(io.balsa.client.Operation.put(key, Buffer.buffer(value), lease.id()));
  }

  /** Writes a binary value, and attaches the key to a lease. */
  public static Operation put(String key, byte[] value, Lease lease) {
    return new Operation(io.balsa.client.Operation.put(key, Buffer.buffer(value), lease.id()));
  }

  /** Deletes a key. */
  public static Operation delete(String key) {
    return new Operation(io.balsa.client.Operation.delete(key));
  }

  /** Deletes all keys with a non-empty prefix. */
  public static Operation deletePrefix(String prefix) {
    return new Operation(io.balsa.client.Operation.deletePrefix(prefix));
  }

  /** Reads a key. */
  public static Operation get(String key) {
    return new Operation(io.balsa.client.Operation.get(key));
  }

  /** Reads the first keys with a prefix, up to a limit of 1 to 1,000. */
  public static Operation getPrefix(String prefix, int limit) {
    return new Operation(io.balsa.client.Operation.getPrefix(prefix, limit));
  }

  io.balsa.client.Operation toClient() {
    return operation;
  }
}
