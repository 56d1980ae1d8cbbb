package io.balsa.client;

import io.balsa.machine.Returns;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * Sends commands and queries to an application's {@link io.balsa.machine.Machine}.
 *
 * <p>If the machine throws, the call is refused as {@code command-refused}, with the exception's
 * message and, for a {@link io.balsa.machine.CommandRefusedException}, its code. A call is also
 * refused as {@code command-limit} if the machine exceeds a limit, as {@code machine-not-found} or
 * {@code machine-inactive} if the machine is not available, and as {@code invalid} if the argument
 * is null or cannot be encoded. A refused command has no effect.
 *
 * <p>A result is null if the machine returns null, so the RxJava methods return a {@code Maybe}.
 *
 * @param <C> the type of commands and queries
 * @param <R> the type of results
 */
@VertxGen
public interface MachineClient<C, R> {
  /**
   * Applies a command exactly once, however often it is retried, and returns its result, which may
   * be null.
   *
   * <p>The command uses the session of an {@link BalsaClient#exactlyOnce} client. Any other client
   * opens a session with a TTL of 30 s at its first command, and replaces it if it ends. The future
   * fails with an {@link OutcomeUnknownException} if the cluster does not report the outcome within
   * the TTL. The kind {@code bad-result} means that the command was applied, but its result cannot
   * be decoded.
   *
   * <p>Up to 128 commands are in flight, and may be applied in any order. Up to 65,536 more are
   * queued; further ones are refused as {@code too-many-requests}. Each command ends within a
   * minute, or within the session's TTL or the request timeout if that is longer. If it is still
   * queued by then, it is refused as {@code timeout}.
   *
   * <p>No session can be opened while the store's quota, index or disk is full. The command is then
   * sent without one, like a plain write, so that it can free space. It is applied at most once:
   * after an unknown outcome it is not retried, and fails with an {@link OutcomeUnknownException}.
   * Later commands try to open a session again.
   */
  Future<@Nullable R> submit(C command);

  /**
   * Runs a query, and returns its result, which may be null. A query is linearizable, writes no log
   * entry, and is retried like any read. Refused as {@code bad-result} if the result cannot be
   * decoded.
   */
  Future<@Nullable R> query(C query);

  /**
   * Like {@link #submit}, for a command that declares its result type. Refused as {@code invalid},
   * without being sent, if it is not one of the machine's commands or if {@code T} is not a class
   * without type arguments.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  @SuppressWarnings("unchecked") // Only for an application's own implementation, such as a fake.
  default <T> Future<@Nullable T> submitTyped(Returns<T> command) {
    return submit((C) command).map(result -> (T) result);
  }

  /** Like {@link #query}, with the types and checks of {@link #submitTyped}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  @SuppressWarnings("unchecked")
  default <T> Future<@Nullable T> queryTyped(Returns<T> query) {
    return query((C) query).map(result -> (T) result);
  }
}
