package io.balsa.clustering;

import io.balsa.client.core.ClientErrors;
import io.vertx.core.Future;
import io.vertx.core.shareddata.AsyncMap;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A sync map of Vert.x, other than the {@link HaMap}. Its entry set is a copy. Any thread but an
 * event loop.
 */
final class BlockingMap<K, V> extends AbstractMap<K, V> {
  private static final long WAIT_SECONDS_MAX = 60;

  private final AsyncMap<K, V> map;

  /** The futures of the map must not complete on the context of its caller. */
  BlockingMap(AsyncMap<K, V> map) {
    this.map = map;
  }

  @Override
  public V get(Object key) {
    return await(map.get(asKey(key)));
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public V put(K key, V value) {
    Objects.requireNonNull(value, "value");
    while (await(map.putIfAbsent(key, value)) != null) {
      V previous = await(map.replace(key, value));
      if (previous != null) { // Else it was removed in between.
        return previous;
      }
    }
    return null;
  }

  @Override
  public V remove(Object key) {
    return await(map.remove(asKey(key)));
  }

  @Override
  public void clear() {
    await(map.clear());
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return Collections.unmodifiableMap(await(map.entries())).entrySet();
  }

  @SuppressWarnings("unchecked") // A key of another type is not found.
  private K asKey(Object key) {
    return (K) Objects.requireNonNull(key, "key");
  }

  static <T> T await(Future<T> future) {
    try {
      return future
          .toCompletionStage()
          .toCompletableFuture()
          .get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw ClientErrors.unanswered("no response within " + WAIT_SECONDS_MAX + " s");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClientErrors.unanswered("interrupted while waiting for the cluster");
    }
  }
}
