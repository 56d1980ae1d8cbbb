package io.balsa.clustering;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.clustering.StoredMap.Decision;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.AsyncMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Vert.x's map of objects, on a {@link StoredMap}. Keys and values are encoded during the call, so
 * the caller may change them afterwards. Any thread.
 */
final class SharedMap<K, V> implements AsyncMap<K, V> {
  private static final Logger LOG = LoggerFactory.getLogger(SharedMap.class);

  private final StoredMap map;
  private final ValueCodec codec;
  private final Caller caller;

  SharedMap(StoredMap map, ValueCodec codec, Caller caller) {
    this.map = map;
    this.codec = codec;
    this.caller = caller;
  }

  @Override
  public Future<V> get(K key) {
    return call(key, null, StoredMap.FOREVER, (name, none) -> map.get(name)).map(this::decode);
  }

  @Override
  public Future<Void> put(K key, V value) {
    return put(key, value, StoredMap.FOREVER);
  }

  @Override
  public Future<Void> put(K key, V value, long ttlMillis) {
    return call(key, value, ttlMillis, (name, bytes) -> map.put(name, bytes, ttlMillis));
  }

  @Override
  public Future<V> putIfAbsent(K key, V value) {
    return putIfAbsent(key, value, StoredMap.FOREVER);
  }

  @Override
  public Future<V> putIfAbsent(K key, V value, long ttlMillis) {
    return update(
        key,
        value,
        ttlMillis,
        (old, bytes) ->
            old == null ? Decision.set(bytes, null) : Decision.keep(this.<V>decode(old)));
  }

  @Override
  public Future<V> remove(K key) {
    return update(
        key,
        null,
        StoredMap.FOREVER,
        (old, none) -> old == null ? Decision.keep(null) : Decision.set(null, removed(old)));
  }

  /** Maps outlive their classes, so a value that no longer decodes must be removable. */
  private V removed(Buffer bytes) {
    try {
      return decode(bytes);
    } catch (RefusedException e) {
      LOG.warn("removing a value that does not decode reason=\"{}\"", e.getMessage());
      return null;
    }
  }

  @Override
  public Future<Boolean> removeIfPresent(K key, V expected) {
    return replaceIfPresent(key, expected, null);
  }

  @Override
  public Future<V> replace(K key, V value) {
    return replace(key, value, StoredMap.FOREVER);
  }

  @Override
  public Future<V> replace(K key, V value, long ttlMillis) {
    return update(
        key,
        value,
        ttlMillis,
        (old, bytes) ->
            old == null ? Decision.keep(null) : Decision.set(bytes, this.<V>decode(old)));
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V expected, V value) {
    return replaceIfPresent(key, expected, value, StoredMap.FOREVER);
  }

  @Override
  public Future<Boolean> replaceIfPresent(K key, V expected, V value, long ttlMillis) {
    Buffer wanted;
    try {
      wanted = codec.encode(expected);
    } catch (RuntimeException e) {
      return failed(e);
    }
    return update(
        key,
        value,
        ttlMillis,
        (old, bytes) ->
            old != null && isEqual(old, wanted) ? Decision.set(bytes, true) : Decision.keep(false));
  }

  /** Equal objects may differ in their bytes, as JSON does by the order of its fields. */
  private boolean isEqual(Buffer one, Buffer other) {
    return one.equals(other) || Objects.deepEquals(codec.decode(one), codec.decode(other));
  }

  @Override
  public Future<Void> clear() {
    return caller.call(map::clear);
  }

  @Override
  public Future<Integer> size() {
    return caller.call(map::size);
  }

  @Override
  public Future<Set<K>> keys() {
    Set<K> keys = new HashSet<>();
    return collect(keys, (name, value) -> keys.add(decode(name)));
  }

  @Override
  public Future<List<V>> values() {
    List<V> values = new ArrayList<>();
    return collect(values, (name, value) -> values.add(decode(value)));
  }

  @Override
  public Future<Map<K, V>> entries() {
    Map<K, V> entries = new HashMap<>();
    return collect(entries, (name, value) -> entries.put(decode(name), decode(value)));
  }

  private <T> Future<T> collect(T result, BiConsumer<Buffer, Buffer> collector) {
    return caller.call(() -> map.forEach(collector).map(result));
  }

  /** The rule gets the old and the new value, and null where there is none. */
  private <T> Future<T> update(
      K key, V value, long ttlMillis, BiFunction<Buffer, Buffer, Decision<T>> rule) {
    return call(
        key,
        value,
        ttlMillis,
        (name, bytes) -> map.update(name, ttlMillis, old -> rule.apply(old, bytes)));
  }

  /** Checks and encodes the arguments; a value of null stays null. */
  private <T> Future<T> call(
      K key, V value, long ttlMillis, BiFunction<Buffer, Buffer, Future<T>> operation) {
    if (ttlMillis < 1) {
      return failed(ClientErrors.invalid("ttl: found " + ttlMillis + ", expected 1 ms or more"));
    }
    try {
      Buffer name = codec.encodeKey(key);
      Buffer bytes = value == null ? null : codec.encode(value);
      return caller.call(() -> operation.apply(name, bytes));
    } catch (RuntimeException e) {
      return failed(e);
    }
  }

  private <T> Future<T> failed(RuntimeException failure) {
    return caller.call(() -> Future.failedFuture(failure));
  }

  @SuppressWarnings("unchecked") // As in every cluster manager, the caller knows the types.
  private <T> T decode(Buffer bytes) {
    return bytes == null ? null : (T) codec.decode(bytes);
  }
}
