package io.balsa.client;

import java.util.Objects;

/**
 * The new state of one typed value under a prefix, as an observer gets it in every API: a {@link
 * ValueEntry.Good}, a {@link ValueEntry.Bad} or a {@link Removal}. Use a {@code switch} without a
 * default, so that the compiler checks that you handle all three.
 *
 * <p>Two changes are equal if they have the same class, name, and value or reason.
 *
 * @param <T> the value's type
 */
public abstract sealed class ValueChange<T> permits ValueEntry, ValueChange.Removal {
  private final String name;

  ValueChange(String name) {
    this.name = Objects.requireNonNull(name, "name");
  }

  /** Returns the value's name, which is its key without the prefix. */
  public final String name() {
    return name;
  }

  /** Returns the value or the reason, or null for a removal. */
  abstract Object content();

  @Override
  public final boolean equals(Object other) {
    return other instanceof ValueChange<?> change
        && getClass() == change.getClass()
        && name.equals(change.name)
        && Objects.equals(content(), change.content());
  }

  @Override
  public final int hashCode() {
    return Objects.hash(name, content());
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName()
        + "["
        + name
        + (content() == null ? "" : ": " + content())
        + "]";
  }

  /** Reports that the key of a good or bad entry was deleted. */
  public static final class Removal<T> extends ValueChange<T> {
    /** Creates the removal of the entry with this name. */
    public Removal(String name) {
      super(name);
    }

    @Override
    Object content() {
      return null;
    }
  }
}
