package io.balsa.client;

import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Function;

/**
 * Typed values under a prefix, such as the settings of each tenant. With the prefix {@code
 * tenants/}, the name {@code acme} stands for the {@link SharedValue} in the key {@code
 * tenants/acme}.
 *
 * <p>A name is any text, and may have slashes. The empty name, and a string with an unpaired
 * surrogate, are refused as {@code invalid}. A key that no name stands for is not an entry, so
 * lists and observers leave out the prefix itself, and keys that are not UTF-8.
 *
 * @param <T> the values' type, usually a record
 */
@VertxGen
public interface SharedValues<T> {
  /** Reads one value as {@link SharedValue#get} does. A missing entry has the defaults. */
  Future<T> get(String name);

  /**
   * Updates one value as {@link SharedValue#update} does. If the entry is missing or has just been
   * removed, the function gets the defaults, and the update creates the entry.
   */
  Future<T> update(String name, Function<T, T> change);

  /**
   * Deletes an entry, even a bad one, and returns whether it existed. Like an update, the removal
   * takes effect exactly once, also through a failover.
   */
  Future<Boolean> remove(String name);

  /**
   * Reads all entries, good and bad, in key order and at one revision. Refused as {@code compacted}
   * if that revision is compacted before the last page is read.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  Future<List<ValueEntry<T>>> list();

  /** Streams all entries, and then each change, over one watch. */
  ValueChangeStream<T> observe();
}
