package io.balsa.client;

import java.util.Objects;

/**
 * A typed value that is stored under a prefix, and is either {@link Good} or {@link Bad}.
 *
 * @param <T> the value's type
 */
public abstract sealed class ValueEntry<T> extends ValueChange<T> {
  private ValueEntry(String name) {
    super(name);
  }

  /** An entry that was read successfully. */
  public static final class Good<T> extends ValueEntry<T> {
    private final T value;

    /** Creates an entry with this name and value. */
    public Good(String name, T value) {
      super(name);
      this.value = Objects.requireNonNull(value, "value");
    }

    /** Returns the value, in which missing components have their defaults. */
    public T value() {
      return value;
    }

    @Override
    Object content() {
      return value;
    }
  }

  /**
   * An entry whose key exists but cannot be read, for example because it has a misspelt component.
   * Do not treat it as missing: someone meant it to differ from the defaults.
   */
  public static final class Bad<T> extends ValueEntry<T> {
    private final String reason;

    /** Creates an entry with this name, which cannot be read for this reason. */
    public Bad(String name, String reason) {
      super(name);
      this.reason = Objects.requireNonNull(reason, "reason");
    }

    /** Returns a message for an operator, which names the key and says what is wrong with it. */
    public String reason() {
      return reason;
    }

    @Override
    Object content() {
      return reason;
    }
  }
}
