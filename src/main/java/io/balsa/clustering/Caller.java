package io.balsa.clustering;

import io.vertx.core.Future;
import java.util.function.Supplier;

/** Passes work to the {@link PrivateLoop}. Implementations differ in where the result arrives. */
interface Caller {
  /** Any thread. What the work throws fails the future. */
  <T> Future<T> call(Supplier<Future<T>> work);
}
