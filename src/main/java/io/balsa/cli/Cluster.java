package io.balsa.cli;

import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.OutcomeUnknownException;
import io.balsa.client.spi.CommandClient;
import io.balsa.client.spi.InternalClient;
import io.balsa.data.Endpoint;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import io.vertx.core.streams.ReadStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A command's client, with calls that block the command's thread. Requests are made on the event
 * loop, and their failures become a {@link CommandException} with the right exit code.
 */
final class Cluster implements AutoCloseable {
  /** For errors of requests that need a user. */
  static final String LOGIN_HINT = ": log in with --user";

  private static final long REQUEST_MILLIS = 10_000;
  // Learners take requests too, though they fail the whole of /readyz.
  private static final String READY = "/readyz/linearizable_read";
  private static final int UNAUTHORIZED = 401;
  private static final int ITEMS_AHEAD = 16;
  private static final Set<String> UNMET =
      Set.of(ErrorKinds.PRECONDITION_FAILED, ErrorKinds.COMPACTED, ErrorKinds.FUTURE_REVISION);
  private static final Set<String> UNANSWERED =
      Set.of(
          ErrorKinds.UNREACHABLE,
          ErrorKinds.CONNECTION_LOST,
          ErrorKinds.BAD_ANSWER,
          ErrorKinds.LOGIN_REFUSED);

  private final Connection connection;
  private final Vertx vertx;
  private final Context context;
  private final CommandClient commands;
  private boolean hasMember;

  /** Connects when it is used. */
  Cluster(Connection connection) {
    this.connection = connection;
    vertx =
        Vertx.vertx(
            new VertxOptions()
                .setEventLoopPoolSize(1)
                .setFileSystemOptions(
                    new FileSystemOptions()
                        .setClassPathResolvingEnabled(false)
                        .setFileCachingEnabled(false)));
    context = vertx.getOrCreateContext();
    BalsaClientOptions options =
        new BalsaClientOptions(connection.login()).setRequestTimeoutMillis(REQUEST_MILLIS);
    if (!hasSeeds()) {
      options.setEndpoints(endpoints().stream().map(Endpoint::toString).toList());
    }
    commands = new CommandClient(vertx, options, connection.tls().keys(), connection.tls().trust());
  }

  List<Endpoint> endpoints() {
    return connection.endpoints();
  }

  /** Whether the members are asked at their peer URLs. */
  boolean hasSeeds() {
    return connection.hasSeeds();
  }

  InternalClient client() {
    return commands.client();
  }

  CommandClient commands() {
    return commands;
  }

  /** Makes a request of the client that changes nothing. */
  <T> T read(Supplier<Future<T>> request) throws CommandException, InterruptedException {
    findMember(false);
    return result(run(request), failure -> told(failure, false));
  }

  /** Makes a request of the client; its failure tells whether the change may have been made. */
  <T> T write(Supplier<Future<T>> request) throws CommandException, InterruptedException {
    findMember(true);
    return result(run(request), failure -> told(failure, true));
  }

  /** Waits for other work, such as requests to chosen members. */
  <T> T await(Supplier<Future<T>> work) throws CommandException, InterruptedException {
    return result(run(work), failure -> new CommandException(reason(failure), failure.kind()));
  }

  /**
   * Passes the items of a stream to {@code reader}, until that returns false or the stream ends.
   */
  <T> void follow(ReadStream<T> stream, boolean isWrite, Predicate<T> reader)
      throws CommandException, InterruptedException {
    findMember(isWrite);
    BlockingQueue<AsyncResult<T>> items = new LinkedBlockingQueue<>(); // Bounded by the demand.
    stream
        .pause()
        .exceptionHandler(failure -> items.add(Future.failedFuture(failure)))
        .endHandler(none -> items.add(Future.succeededFuture()))
        .handler(item -> items.add(Future.succeededFuture(item)))
        .fetch(ITEMS_AHEAD);
    while (true) {
      T item = result(items.take(), failure -> told(failure, isWrite));
      if (item == null || !reader.test(item)) {
        stream.handler(null);
        return;
      }
      stream.fetch(1);
    }
  }

  void pause(long millis) throws CommandException, InterruptedException {
    await(() -> vertx.timer(millis));
  }

  /** Sends a GET request to one member, as the user. On the event loop. */
  Future<CommandClient.Answer> get(Endpoint member, String path) {
    return commands.token(member).compose(token -> commands.get(member, path, token));
  }

  /** The body of an answer; empty if it is no JSON object. */
  static Optional<JsonObject> json(CommandClient.Answer answer) {
    try {
      return Optional.of(new JsonObject(answer.body()));
    } catch (DecodeException e) {
      return Optional.empty();
    }
  }

  /** The reason for an answer whose status is an error. */
  static String status(String url, CommandClient.Answer answer) {
    return url
        + " answers "
        + answer.status()
        + (answer.status() == UNAUTHORIZED ? LOGIN_HINT : "");
  }

  /** The reason for an answer that is not in the format of Balsa. */
  static String notBalsa(Object url) {
    return url + " does not respond like a Balsa member";
  }

  /**
   * Asks all members at the same time, so that one that hangs delays nobody.
   *
   * @return the first answer; fails with the reasons of all, if all fail
   */
  static <T> Future<T> first(List<Endpoint> members, Function<Endpoint, Future<T>> ask) {
    List<Future<T>> asked = members.stream().map(ask).toList();
    return Future.any(asked)
        .transform(
            any ->
                asked.stream()
                    .filter(Future::succeeded)
                    .findFirst()
                    .orElseGet(
                        () ->
                            failed(
                                asked.stream()
                                    .map(each -> each.cause().getMessage())
                                    .collect(Collectors.joining("; ")))));
  }

  static <T> Future<T> failed(String reason) {
    return Future.failedFuture(new CommandException(reason));
  }

  /**
   * Chooses a member before the first request: one that is ready, or else any that answers. So a
   * write does not go to a member that hangs, and a command fails at once if nobody listens.
   */
  private void findMember(boolean isWrite) throws CommandException, InterruptedException {
    if (hasMember) {
      return;
    }
    try {
      commands.prefer(await(() -> probe(true).recover(none -> probe(false))));
      hasMember = true;
    } catch (CommandException e) {
      throw isWrite ? CommandException.refused(e.getMessage(), ErrorKinds.UNREACHABLE) : e;
    }
  }

  private Future<Endpoint> probe(boolean mustBeReady) {
    return first(
        endpoints(),
        member ->
            commands
                .get(member, READY, null)
                .compose(
                    answer ->
                        mustBeReady && !answer.isOk()
                            ? failed(member + " is not ready")
                            : Future.succeededFuture(member)));
  }

  private <T> AsyncResult<T> run(Supplier<Future<T>> work) throws InterruptedException {
    BlockingQueue<AsyncResult<T>> outcome = new LinkedBlockingQueue<>(1);
    context.runOnContext(
        none -> Future.succeededFuture().compose(begun -> work.get()).onComplete(outcome::add));
    return outcome.take();
  }

  private static <T> T result(
      AsyncResult<T> outcome, Function<BalsaException, CommandException> told)
      throws CommandException {
    if (outcome.succeeded()) {
      return outcome.result();
    }
    if (outcome.cause() instanceof BalsaException failure) {
      throw told.apply(failure);
    }
    throw outcome.cause() instanceof CommandException own
        ? own
        : new CommandException(outcome.cause().toString());
  }

  private CommandException told(BalsaException failure, boolean isWrite) {
    String reason = reason(failure);
    if (failure instanceof OutcomeUnknownException) {
      return CommandException.unknown(reason);
    }
    if (UNMET.contains(failure.kind())) {
      return CommandException.unmet(reason);
    }
    return !isWrite && UNANSWERED.contains(failure.kind())
        ? new CommandException(reason)
        : CommandException.refused(reason, failure.kind());
  }

  private String reason(BalsaException failure) {
    boolean needsUser = failure.status() == UNAUTHORIZED && connection.login().getUser() == null;
    return SafeText.line(failure.getMessage()) + (needsUser ? LOGIN_HINT : "");
  }

  @Override
  public void close() {
    EventLoops.close(vertx);
  }
}
