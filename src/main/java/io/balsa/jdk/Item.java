package io.balsa.jdk;

import io.balsa.client.KeyValue;
import java.util.Optional;

/** A key with its value at one revision. Immutable. */
public final class Item {
  private final KeyValue item;

  Item(KeyValue item) {
    this.item = item;
  }

  /** Returns the key, decoded as UTF-8. */
  public String key() {
    return item.keyText();
  }

  /** Returns a copy of the key. */
  public byte[] keyBytes() {
    return item.key().getBytes();
  }

  /** Returns the value, decoded as UTF-8. */
  public String text() {
    return item.text();
  }

  /** Returns a copy of the value. */
  public byte[] bytes() {
    return item.value().getBytes();
  }

  /** Returns the revision that created the key. */
  public long createRevision() {
    return item.createRevision();
  }

  /** Returns the revision that last changed the key. */
  public long modRevision() {
    return item.modRevision();
  }

  /** Returns the key's version: 1 when it is created, and incremented by each write. */
  public long version() {
    return item.version();
  }

  /** Returns the {@link Lease#id} of the key's lease, or empty if it has none. */
  public Optional<String> leaseId() {
    return Optional.ofNullable(item.leaseId());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Item that && item.equals(that.item);
  }

  @Override
  public int hashCode() {
    return item.hashCode();
  }

  /** Returns a description without the value, which may be large or secret. */
  @Override
  public String toString() {
    return "Item[key=" + key() + ", modRevision=" + modRevision() + "]";
  }
}
