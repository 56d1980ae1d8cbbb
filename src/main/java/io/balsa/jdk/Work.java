package io.balsa.jdk;

/**
 * Work that runs under a lock or a leadership.
 *
 * @param <S> what it runs under, which has the fencing token
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface Work<S, E extends Exception> {
  /** Does the work. */
  void run(S scope) throws E;
}
