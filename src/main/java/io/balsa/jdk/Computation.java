package io.balsa.jdk;

/**
 * {@link Work} with a result.
 *
 * @param <S> what it runs under, which has the fencing token
 * @param <T> its result
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface Computation<S, T, E extends Exception> {
  /** Does the work, and returns its result. */
  T call(S scope) throws E;
}
