package io.balsa.engine.machine;

import io.balsa.data.Bytes;
import io.balsa.data.Checks;
import io.balsa.machine.MachineType;
import io.balsa.machine.View;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** What the application's code reads: its keys as text, and its values through its codec. */
class MachineView implements View {
  final MachineType<?, ?> type;
  final MachineKeys keys;
  final Attempt attempt;

  MachineView(Program<?, ?> program, Attempt attempt) {
    this.type = program.type();
    this.keys = program.keys();
    this.attempt = attempt;
  }

  @Override
  public <T> Optional<T> get(String key, Class<T> valueType) {
    Bytes value = attempt.get(keys.data(key(key, "key")));
    return Optional.ofNullable(value).map(bytes -> decode(key, bytes, valueType));
  }

  @Override
  public <T> Map<String, T> scan(String prefix, String after, int limit, Class<T> valueType) {
    Checks.argument(limit > 0, "limit: found %d, expected 1 or more", limit);
    KeyRange all = KeyRange.prefix(keys.data(text(prefix, "prefix")));
    Bytes next = keys.data(text(after, "after")).append(0);
    Bytes first = next.compareTo(all.key()) > 0 ? next : all.key();
    Map<String, T> page = new LinkedHashMap<>();
    attempt
        .scan(new KeyRange(first.compareTo(all.end()) < 0 ? first : all.end(), all.end()), limit)
        .forEach(
            (key, value) -> {
              String name = string(keys.keyOf(key));
              page.put(name, decode(name, value, valueType));
            });
    return Collections.unmodifiableMap(page);
  }

  private <T> T decode(String key, Bytes value, Class<T> valueType) {
    try {
      return convert(key, value.toArray(), valueType);
    } catch (RuntimeException e) {
      throw attempt.codecFailed("the value of " + key + " cannot be decoded", e);
    }
  }

  <T> T convert(String key, byte[] value, Class<T> valueType) {
    return type.codec().decode(value, valueType);
  }

  static String string(Bytes text) {
    return new String(text.toArray(), StandardCharsets.UTF_8);
  }

  static Bytes key(String key, String what) {
    Checks.argument(!key.isEmpty(), "%s: empty, expected 1 byte or more", what);
    return text(key, what);
  }

  private static Bytes text(String text, String what) {
    Bytes bytes = Bytes.utf8(text);
    Checks.argument(
        bytes.length() <= MachineLimits.KEY_BYTES,
        "%s: %d bytes, expected at most %d",
        what,
        bytes.length(),
        MachineLimits.KEY_BYTES);
    // UTF-8 would turn it into a question mark, and so two keys into one.
    Checks.argument(
        text.codePoints().noneMatch(c -> Character.getType(c) == Character.SURROGATE),
        "%s: has half of a surrogate pair, expected Unicode text",
        what);
    return bytes;
  }
}
