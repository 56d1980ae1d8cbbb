package io.balsa.jdk;

/**
 * Application code that runs while a lock is held, and returns a result. Use {@link Work} for code
 * without a result.
 *
 * @param <S> the handle of the held lock, which provides the fencing token
 * @param <T> the type of the result
 * @param <E> the checked exception that the code may throw
 */
@FunctionalInterface
public interface Computation<S, T, E extends Exception> {
  /** Does the work, and returns its result. */
  T call(S scope) throws E;
}
