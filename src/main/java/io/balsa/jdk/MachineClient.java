package io.balsa.jdk;

import io.balsa.client.recipe.TypedMachine;
import java.util.concurrent.CompletionStage;

/**
 * Sends commands and queries to an application's {@link io.balsa.machine.Machine}. If the machine
 * throws, the call is refused as {@code command-refused} with the exception's message; if it
 * exceeds a limit, as {@code command-limit}. A refused command has changed nothing.
 *
 * @param <C> commands and queries
 * @param <R> results
 */
public class MachineClient<C, R> {
  private final Loop loop;
  private final TypedMachine<C, R> machine;

  MachineClient(Loop loop, TypedMachine<C, R> machine) {
    this.loop = loop;
    this.machine = machine;
  }

  /**
   * Applies a command once, however often it has to be sent, and returns its result, which may be
   * null. Its outcome is unknown only if the cluster does not tell it within 30 s, or within the
   * TTL of an {@link BalsaStore#exactlyOnce} session.
   */
  public R submit(C command) {
    return loop.write(machine.prepareCommand(command)).get();
  }

  /** The non-blocking twin of {@link #submit}. Concurrent commands may be applied in any order. */
  public CompletionStage<R> submitAsync(C command) {
    return loop.write(machine.prepareCommand(command)).stage();
  }

  /** Answers a query. It is linearizable, and takes no log entry. */
  public R query(C query) {
    return loop.read(machine.prepareQuery(query)).get();
  }

  /** The non-blocking twin of {@link #query}. */
  public CompletionStage<R> queryAsync(C query) {
    return loop.read(machine.prepareQuery(query)).stage();
  }
}
