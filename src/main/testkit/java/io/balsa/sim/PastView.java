package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.machine.MachineType;
import io.balsa.machine.View;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.MachineKeys;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A machine's keys at one revision of the true history. It shares no code with the engine's. */
record PastView(Oracle oracle, MachineType<?, ?> type, long revision) implements View {
  @Override
  public <T> Optional<T> get(String key, Class<T> valueType) {
    check(!key.isEmpty(), "key: empty, expected 1 byte or more");
    return Optional.ofNullable(oracle.itemAt(keys().data(Bytes.utf8(key)), revision))
        .map(item -> decode(item, valueType));
  }

  @Override
  public <T> Map<String, T> scan(String prefix, String after, int limit, Class<T> valueType) {
    check(limit > 0, "limit: found " + limit + ", expected 1 or more");
    MachineKeys keys = keys();
    Map<String, T> page = new LinkedHashMap<>();
    for (KeyValue item : oracle.itemsAt(KeyRange.prefix(keys.data(Bytes.utf8(prefix))), revision)) {
      Bytes key = keys.keyOf(item.key());
      if (page.size() < limit && key.compareTo(Bytes.utf8(after)) > 0) {
        page.put(key.asUtf8().orElseThrow(), decode(item, valueType));
      }
    }
    return Collections.unmodifiableMap(page);
  }

  private static void check(boolean holds, String rule) {
    if (!holds) {
      throw new IllegalArgumentException(rule);
    }
  }

  private MachineKeys keys() {
    return new MachineKeys(type.name());
  }

  private <T> T decode(KeyValue item, Class<T> valueType) {
    return type.codec().decode(item.value().toArray(), valueType);
  }
}
