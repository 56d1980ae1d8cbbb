package io.balsa.client.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.MachineClient;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.lease.CommandSession;
import io.balsa.client.lease.Session;
import io.balsa.client.link.Channel;
import io.balsa.client.link.LinkCall;
import io.balsa.client.link.LinkCalls;
import io.balsa.data.Text;
import io.balsa.machine.MachineType;
import io.balsa.machine.Returns;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Encodes the commands and queries of one machine, and decodes its results. Any thread. */
public final class TypedMachine<C, R> implements MachineClient<C, R> {
  private static final String COMMAND = "command";
  private static final String QUERY = "query";

  private final Channel channel;
  private final CommandSession commands;
  private final MachineType<C, R> type;

  /**
   * The machine of this type.
   *
   * @param commands unused if the channel has a session
   */
  public TypedMachine(Channel channel, CommandSession commands, MachineType<C, R> type) {
    this.channel = channel;
    this.commands = commands;
    this.type = type;
  }

  /** The deadline of a command. */
  public long commandMillis() {
    return Math.max(commands.timeoutMillis(), channel.writer().timeoutMillis());
  }

  @Override
  public Future<R> submit(C command) {
    return prepareCommand(command).get();
  }

  @Override
  public Future<R> query(C query) {
    return prepareQuery(query).get();
  }

  @Override
  public <T> Future<T> submitTyped(Returns<T> command) {
    return prepareTypedCommand(command).get();
  }

  @Override
  public <T> Future<T> queryTyped(Returns<T> query) {
    return prepareTypedQuery(query).get();
  }

  /** Encodes a command now, so that its caller may change it before the supplier sends it. */
  public Supplier<Future<R>> prepareCommand(C command) {
    return prepare(COMMAND, command, bytes -> sendCommand(bytes, type.results()));
  }

  /** The same for a query. */
  public Supplier<Future<R>> prepareQuery(C query) {
    return prepare(QUERY, query, bytes -> sendQuery(bytes, type.results()));
  }

  /** The same for a command that declares its result. */
  public <T> Supplier<Future<T>> prepareTypedCommand(Returns<T> command) {
    return prepareTyped(COMMAND, command, this::sendCommand);
  }

  /** The same for a query that declares its result. */
  public <T> Supplier<Future<T>> prepareTypedQuery(Returns<T> query) {
    return prepareTyped(QUERY, query, this::sendQuery);
  }

  private <T> Future<T> sendCommand(byte[] command, Class<T> results) {
    LinkCall<Buffer> call = LinkCalls.submit(type.name(), command);
    return (channel.writer() instanceof Session session
            ? session.sendCommand(call)
            : commands.sendEvenIfFull(call))
        .compose(result -> decode(result, results, ClientErrors::badResultOfCommand));
  }

  private <T> Future<T> sendQuery(byte[] query, Class<T> results) {
    return channel
        .send(LinkCalls.query(type.name(), query))
        .compose(result -> decode(result, results, ClientErrors::badResultOfQuery));
  }

  private <T> Supplier<Future<T>> prepareTyped(
      String what, Returns<T> input, BiFunction<byte[], Class<T>, Future<T>> send) {
    if (!type.commands().isInstance(input)) {
      return unexpected(what, input);
    }
    try {
      Class<T> results = DeclaredResults.of(input);
      return prepare(what, input, bytes -> send.apply(bytes, results));
    } catch (IllegalArgumentException e) {
      return invalid(what + ": " + e.getMessage());
    }
  }

  private <T> Supplier<Future<T>> prepare(
      String what, Object input, Function<byte[], Future<T>> send) {
    if (input == null) {
      return unexpected(what, null);
    }
    try {
      byte[] bytes = type.codec().encode(input);
      return () -> send.apply(bytes);
    } catch (RuntimeException e) {
      return invalid(what + ": cannot be encoded: " + reason(e));
    }
  }

  private <T> Supplier<Future<T>> unexpected(String what, Object input) {
    // Full names, because two machines may each have a type Command.
    return invalid(
        input == null
            ? what + ": found null, expected a " + type.commands().getSimpleName()
            : Text.format(
                "%s: found a %s, but machine %s takes a %s",
                what, input.getClass().getName(), type.name(), type.commands().getName()));
  }

  private static <T> Supplier<Future<T>> invalid(String detail) {
    BalsaException invalid = ClientErrors.invalid(detail);
    return () -> Future.failedFuture(invalid);
  }

  private <T> Future<T> decode(
      Buffer result, Class<T> results, Function<String, BalsaException> failure) {
    try {
      return Future.succeededFuture(type.codec().decode(result.getBytes(), results));
    } catch (RuntimeException | OutOfMemoryError e) { // The codec is the application's.
      return Future.failedFuture(failure.apply(reason(e)));
    }
  }

  private static String reason(Throwable thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}
