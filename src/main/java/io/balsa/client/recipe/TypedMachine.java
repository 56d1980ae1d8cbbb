package io.balsa.client.recipe;

import io.balsa.client.BalsaException;
import io.balsa.client.MachineClient;
import io.balsa.machine.MachineType;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Encodes the commands and queries of one machine, and decodes its results. Any thread. */
public final class TypedMachine<C, R> implements MachineClient<C, R> {
  private final StandardClient client;
  private final MachineType<C, R> type;

  TypedMachine(StandardClient client, MachineType<C, R> type) {
    this.client = client;
    this.type = type;
  }

  @Override
  public Future<R> submit(C command) {
    return prepareCommand(command).get();
  }

  @Override
  public Future<R> query(C query) {
    return prepareQuery(query).get();
  }

  /** Encodes a command now, so that its caller may change it before the supplier sends it. */
  public Supplier<Future<R>> prepareCommand(C command) {
    return prepare(
        "command",
        command,
        bytes ->
            client
                .command(once -> client.link().submit(type.name(), bytes, once))
                .compose(result -> decode(result, ClientErrors::badResultOfCommand)));
  }

  /** The same for a query. */
  public Supplier<Future<R>> prepareQuery(C query) {
    return prepare(
        "query",
        query,
        bytes ->
            client
                .call(() -> client.link().query(type.name(), bytes))
                .compose(result -> decode(result, ClientErrors::badResultOfQuery)));
  }

  private Supplier<Future<R>> prepare(String what, C input, Function<byte[], Future<R>> send) {
    if (input == null) {
      return invalid(what + ": found null, expected a " + type.commands().getSimpleName());
    }
    try {
      byte[] bytes = type.codec().encode(input);
      return () -> send.apply(bytes);
    } catch (RuntimeException e) {
      return invalid(what + ": cannot be encoded: " + reason(e));
    }
  }

  private Supplier<Future<R>> invalid(String detail) {
    BalsaException invalid = ClientErrors.invalid(detail);
    return () -> Future.failedFuture(invalid);
  }

  private Future<R> decode(Buffer result, Function<String, BalsaException> failure) {
    try {
      return Future.succeededFuture(type.codec().decode(result.getBytes(), type.results()));
    } catch (RuntimeException e) {
      return Future.failedFuture(failure.apply(reason(e)));
    }
  }

  private static String reason(RuntimeException thrown) {
    return thrown.getMessage() == null ? thrown.toString() : thrown.getMessage();
  }
}
