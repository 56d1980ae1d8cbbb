package io.balsa.machine;

import java.util.Map;
import java.util.Optional;

/**
 * The keys of one machine at one revision. Keys are relative to {@link MachineType#keyPrefix} and
 * have 1 to 1,024 bytes in UTF-8. A view is valid only during the call that received it, on that
 * thread; any other use throws {@link IllegalStateException}. An empty key, or a key or prefix that
 * is too long or has an unpaired surrogate, causes an {@link IllegalArgumentException}, as does a
 * value that the codec cannot decode as the requested type.
 *
 * <p>A command or query is refused if it makes more than 1,000 lookups, or if they find more than
 * 10,000 keys or 4 MiB. Its encoded result may have 32 KiB.
 */
public interface View {
  /** Returns the value of a key, or empty if the key does not exist. */
  <T> Optional<T> get(String key, Class<T> type);

  /**
   * Returns an unmodifiable map of all keys with a prefix, which may be empty, in the order of
   * their UTF-8 bytes.
   */
  default <T> Map<String, T> scan(String prefix, Class<T> type) {
    return scan(prefix, "", Integer.MAX_VALUE, type);
  }

  /**
   * Returns one page of the keys with a prefix, in the order of their UTF-8 bytes.
   *
   * @param after the last key of the previous page; empty for the first page
   * @param limit the maximum number of keys to return
   * @throws IllegalArgumentException if the limit is not positive
   */
  <T> Map<String, T> scan(String prefix, String after, int limit, Class<T> type);
}
