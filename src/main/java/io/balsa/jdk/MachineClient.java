package io.balsa.jdk;

import io.balsa.client.recipe.TypedMachine;
import io.balsa.machine.Returns;
import java.util.concurrent.CompletionStage;

/**
 * Sends commands and queries to an application's {@link io.balsa.machine.Machine}. If the machine
 * throws, the call is refused as {@code command-refused} with the exception's message, and the code
 * of a {@link io.balsa.machine.CommandRefusedException}; if it exceeds a limit, as {@code
 * command-limit}. A refused command has changed nothing. A command or query that is null or cannot
 * be encoded is refused as {@code invalid}. Any result may be null.
 *
 * @param <C> the type of commands and queries
 * @param <R> the type of results
 */
public class MachineClient<C, R> {
  private final Loop loop;
  private final TypedMachine<C, R> machine;

  MachineClient(Loop loop, TypedMachine<C, R> machine) {
    this.loop = loop;
    this.machine = machine;
  }

  /**
   * Submits a command, and returns its result, which may be null. The command is applied once,
   * however often it is retried. Its outcome is unknown only if the cluster does not report it
   * within 60 s, or within the TTL of an {@link BalsaStore#exactlyOnce} session.
   *
   * <p>Deduplication needs a session, which cannot be opened while the store's quota, index or disk
   * is full. The command is then sent without one, so that it can free space, and is applied at
   * most once: an unknown outcome is not retried. Later commands try to open a session again.
   *
   * @throws io.balsa.client.RefusedException if the command was not applied
   * @throws io.balsa.client.OutcomeUnknownException if it may have been applied
   */
  public R submit(C command) {
    return loop.write(machine.commandMillis(), machine.prepareCommand(command)).get();
  }

  /** Asynchronous variant of {@link #submit}. Concurrent commands may be applied in any order. */
  public CompletionStage<R> submitAsync(C command) {
    return loop.write(machine.commandMillis(), machine.prepareCommand(command)).stage();
  }

  /**
   * Executes a linearizable query, and returns its result, which may be null. Writes no log entry.
   */
  public R query(C query) {
    return loop.read(machine.prepareQuery(query)).get();
  }

  /** Asynchronous variant of {@link #query}. */
  public CompletionStage<R> queryAsync(C query) {
    return loop.read(machine.prepareQuery(query)).stage();
  }

  /**
   * Like {@link #submit}, for a command that declares the class of its result. It is refused as
   * {@code invalid}, before it is sent, if it is not one of the machine's commands or if {@code T}
   * is not a class without type arguments.
   */
  public <T> T submitTyped(Returns<T> command) {
    return loop.write(machine.commandMillis(), machine.prepareTypedCommand(command)).get();
  }

  /** Asynchronous variant of {@link #submitTyped}. */
  public <T> CompletionStage<T> submitTypedAsync(Returns<T> command) {
    return loop.write(machine.commandMillis(), machine.prepareTypedCommand(command)).stage();
  }

  /** Like {@link #query}, with the types and checks of {@link #submitTyped}. */
  public <T> T queryTyped(Returns<T> query) {
    return loop.read(machine.prepareTypedQuery(query)).get();
  }

  /** Asynchronous variant of {@link #queryTyped}. */
  public <T> CompletionStage<T> queryTypedAsync(Returns<T> query) {
    return loop.read(machine.prepareTypedQuery(query)).stage();
  }
}
