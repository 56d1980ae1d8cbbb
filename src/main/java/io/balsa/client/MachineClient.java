package io.balsa.client;

import io.vertx.codegen.annotations.Nullable;
import io.vertx.codegen.annotations.VertxGen;
import io.vertx.core.Future;

/**
 * Sends commands and queries to an application's {@link io.balsa.machine.Machine}. If the machine
 * throws, the call is refused as {@code command-refused} with the exception's message; if it
 * exceeds a limit, as {@code command-limit}. A refused command has changed nothing.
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
   */
  Future<@Nullable R> submit(C command);

  /** Answers a query. It is linearizable, takes no log entry, and is retried like any read. */
  Future<@Nullable R> query(C query);
}
