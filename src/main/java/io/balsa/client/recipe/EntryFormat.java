package io.balsa.client.recipe;

import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.ValueEntry;
import io.balsa.client.core.ClientErrors;
import io.balsa.data.Bytes;
import io.balsa.data.OwnKeys;
import io.balsa.net.ForeignText;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Maps the names of the typed values under a prefix to their keys, and stored keys to entries. This
 * class is thread-safe.
 */
final class EntryFormat<T> {
  private final String prefix;
  private final ValueFormat<T> format;

  /** Throws a {@code RefusedException} if the prefix is invalid, or the type is not supported. */
  EntryFormat(String prefix, Class<T> type, T defaults) {
    // Without its slash, "tenant" would also cover "tenant-groups/".
    if (!prefix.endsWith("/") || prefix.startsWith(OwnKeys.PREFIX) || !isText(prefix)) {
      throw ClientErrors.invalid(
          "prefix: found '"
              + ForeignText.of(prefix)
              + "', expected text that ends with a slash, and does not begin with "
              + OwnKeys.PREFIX);
    }
    this.prefix = prefix;
    this.format = new ValueFormat<>(prefix, type, defaults);
  }

  /** UTF-8 has a question mark for each unpaired surrogate, so two names would share a key. */
  private static boolean isText(String string) {
    return StandardCharsets.UTF_8.newEncoder().canEncode(string);
  }

  String prefix() {
    return prefix;
  }

  /** Returns the format of one value. Throws a {@code RefusedException} if the name is invalid. */
  ValueFormat<T> of(String name) {
    if (name.isEmpty() || !isText(name)) {
      throw ClientErrors.invalid(
          "name: found '"
              + ForeignText.of(name)
              + "', expected at least one character, and no unpaired surrogate");
    }
    return format.withKey(prefix + name);
  }

  /** Returns the name that stands for a key below the prefix, if there is one. */
  Optional<String> nameOf(KeyValue stored) {
    return Bytes.wrap(stored.key().getBytes())
        .asUtf8()
        .map(key -> key.substring(prefix.length()))
        .filter(name -> !name.isEmpty());
  }

  /** Runs the type's constructor. */
  ValueEntry<T> decode(String name, KeyValue stored) {
    try {
      return new ValueEntry.Good<>(name, format.withKey(prefix + name).decode(stored));
    } catch (RefusedException bad) {
      return new ValueEntry.Bad<>(name, bad.getMessage());
    }
  }

  /** Describes the parts of a good entry that may be mistakes, if there are any. */
  Optional<String> warning(KeyValue stored) {
    return format.warning(stored);
  }
}
