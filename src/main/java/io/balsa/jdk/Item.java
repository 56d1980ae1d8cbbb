package io.balsa.jdk;

import io.balsa.client.KeyValue;
import java.util.Optional;

/** A key with its value at one revision. Immutable. */
public final class Item {
  private final KeyValue item;

  Item(KeyValue item) {
    this.item = item;
  }

  /** The key as text. */
  public String key() {
    return item.keyText();
  }

  /** A copy of the key. */
  public byte[] keyBytes() {
    return item.key().getBytes();
  }

  /** The value as text. */
  public String text() {
    return item.text();
  }

  /** A copy of the value. */
  public byte[] bytes() {
    return item.value().getBytes();
  }

  /** The revision that created the key. */
  public long createRevision() {
    return item.createRevision();
  }

  /** The revision that last changed the key. */
  public long modRevision() {
    return item.modRevision();
  }

  /** The number of writes since the key was created, from 1. */
  public long version() {
    return item.version();
  }

  /** The {@link Lease#id} of the key's lease, if it has one. */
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

  /** Omits the value, which may be large or secret. */
  @Override
  public String toString() {
    return "Item[key=" + key() + ", modRevision=" + modRevision() + "]";
  }
}
