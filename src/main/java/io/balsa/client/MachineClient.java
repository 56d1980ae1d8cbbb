package io.balsa.client;

import io.balsa.machine.Returns;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * Sends commands and queries to an application's {@link io.balsa.machine.Machine}. If the machine
 * throws, the call is refused as {@code command-refused} with the exception's message, and the code
 * of a {@link io.balsa.machine.CommandRefusedException}; if it exceeds a limit, as {@code
 * command-limit}. A refused command has changed nothing.
 *
 * @param <C> commands and queries
 * @param <R> results
 */
@VertxGen
public interface MachineClient<C, R> {
  /**
   * Applies a command once, however often it has to be sent, and returns its result.
   *
   * <p>The command is sent in the session of an {@link BalsaClient#exactlyOnce} client. Any other
   * client opens a session with a time to live of 30 s at its first command, and replaces it if it
   * ends. A command fails with {@link OutcomeUnknownException} if the cluster does not tell its
   * outcome within that time, or as {@code bad-result} if it was applied and its result does not
   * decode.
   *
   * <p>Up to 128 commands are in flight, and may be applied in any order. Up to 65,536 more wait
   * for their turn; one that has waited for a minute is refused as {@code timeout} instead of sent.
   *
   * <p>A store whose quota, index or disk is full opens no session. The command is then sent
   * without one, like a plain write, so that it can free space. It is applied at most once: it is
   * not sent again after an unknown outcome, and fails with {@link OutcomeUnknownException}. Later
   * commands try to open a session again.
   */
  Future<@Nullable R> submit(C command);

  /** Answers a query. It is linearizable, takes no log entry, and is retried like any read. */
  Future<@Nullable R> query(C query);

  /**
   * As {@link #submit}, for a command that declares the class of its result. It is refused as
   * {@code invalid}, before it is sent, if it is not one of the machine's commands or if {@code T}
   * is not a class without type arguments.
   */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  @SuppressWarnings("unchecked") // Only for an application's own implementation, such as a fake.
  default <T> Future<@Nullable T> submitTyped(Returns<T> command) {
    return submit((C) command).map(result -> (T) result);
  }

  /** As {@link #query}, with the types and checks of {@link #submitTyped}. */
  @GenIgnore(GenIgnore.PERMITTED_TYPE)
  @SuppressWarnings("unchecked")
  default <T> Future<@Nullable T> queryTyped(Returns<T> query) {
    return query((C) query).map(result -> (T) result);
  }
}
