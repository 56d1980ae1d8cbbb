package io.balsa.jdk;

/**
 * Application code that Balsa runs while a lock or leadership is held, such as the body of a job.
 * Use {@link Computation} for code that returns a result.
 *
 * @param <S> the handle of the lock or leadership, which provides the fencing token
 * @param <E> the checked exception that the code may throw
 */
@FunctionalInterface
public interface Work<S, E extends Exception> {
  /** Does the work. */
  void run(S scope) throws E;
}
