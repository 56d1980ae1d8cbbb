package io.balsa.jdk;

import io.balsa.client.recipe.TypedMachine;
import io.balsa.machine.Returns;
import java.util.concurrent.CompletionStage;

/**
 * Sends commands and queries to an application's {@link io.balsa.machine.Machine}. If the machine
 * throws, the call is refused as {@code command-refused} with the exception's message, and the code
 * of a {@link io.balsa.machine.CommandRefusedException}; if it exceeds a limit, as {@code
 * command-limit}. A refused command has changed nothing.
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
   *
   * <p>That takes a session, which a store cannot open while its quota, index or disk is full. The
   * command is then sent without one, so that it can free space. It is applied at most once: it is
   * not sent again after an unknown outcome, and throws {@link
   * io.balsa.client.OutcomeUnknownException}. Later commands try to open a session again.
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

  /**
   * As {@link #submit}, for a command that declares the class of its result. It is refused as
   * {@code invalid}, before it is sent, if it is not one of the machine's commands or if {@code T}
   * is not a class without type arguments.
   */
  public <T> T submitTyped(Returns<T> command) {
    return loop.write(machine.prepareTypedCommand(command)).get();
  }

  /** The non-blocking twin of {@link #submitTyped}. */
  public <T> CompletionStage<T> submitTypedAsync(Returns<T> command) {
    return loop.write(machine.prepareTypedCommand(command)).stage();
  }

  /** As {@link #query}, with the types and checks of {@link #submitTyped}. */
  public <T> T queryTyped(Returns<T> query) {
    return loop.read(machine.prepareTypedQuery(query)).get();
  }

  /** The non-blocking twin of {@link #queryTyped}. */
  public <T> CompletionStage<T> queryTypedAsync(Returns<T> query) {
    return loop.read(machine.prepareTypedQuery(query)).stage();
  }
}
