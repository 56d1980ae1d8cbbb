package io.balsa.client.link.http;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.client.link.http.Connections.Traffic;
import io.balsa.data.Endpoint;
import io.balsa.data.OddCharacters;
import io.balsa.data.Text;
import io.balsa.internals.Contexts;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The token of a user. It is got when it is first needed, and anew when a member does not take it
 * any more: once at each endpoint, however many requests wait for it. Any thread.
 */
final class Login {
  private static final int NOT_ENABLED = 9; // The only reason with this code.

  private final Vertx vertx;
  private final Context home; // Of its own: that of a caller may end.
  private final Connections connections;
  private final String user;
  private final Ask ask;
  private final String hint; // Ends the message of a refused login.
  private Future<String> token; // Null while there is none; has null where none is needed.
  // A request that has failed over must not wait for the endpoint that it left. Nor may it start a
  // login of its own, because each costs a member a password hash.
  private final Map<Endpoint, Future<Attempt<String>>> pending = new HashMap<>();

  private Login(Vertx vertx, Connections connections, String user, Ask ask, String hint) {
    this.vertx = vertx;
    this.home = Contexts.create(vertx);
    this.connections = connections;
    this.user = user;
    this.ask = ask;
    this.hint = hint;
  }

  /** Of the user in the options; null if there is none. */
  static Login of(Vertx vertx, Connections connections, BalsaClientOptions options) {
    if (options.getUser() == null) {
      return null;
    }
    String password = Objects.requireNonNullElse(options.getPassword(), "");
    JsonObject body = new JsonObject().put("name", options.getUser()).put("password", password);
    return new Login(
        vertx,
        connections,
        options.getUser(),
        EtcdGateway.ask("auth/authenticate", body),
        OddCharacters.hint("the name or password", options.getUser() + password));
  }

  /**
   * The token, null where the cluster enforces no users. Completes on the context of the caller;
   * fails with a {@link FaultException} that leaves nothing uncertain.
   *
   * @param endpoint who is asked if there is none
   */
  Future<String> token(Endpoint endpoint, long limitMillis) {
    Future<String> present;
    synchronized (this) {
      present =
          token != null
              ? token
              : pending
                  .computeIfAbsent(endpoint, _ -> startAtHome(endpoint, limitMillis))
                  .compose(Attempt::outcome)
                  .recover(Login::beforeSending);
    }
    if (present.succeeded()) {
      return present;
    }
    Promise<String> here = Contexts.promise(vertx);
    present.onComplete(here);
    return here.future();
  }

  /** Whether {@link #token} needs no login. */
  synchronized boolean hasToken() {
    return token != null;
  }

  /**
   * Logs in at an endpoint that may belong to another cluster, so the token is not kept. Runs on
   * the context of the caller.
   */
  Future<String> separateToken(Endpoint endpoint, long limitMillis) {
    return start(endpoint, limitMillis).outcome();
  }

  private Attempt<String> start(Endpoint endpoint, long limitMillis) {
    return new AnswerAttempt<>(vertx, endpoint, limitMillis, false, reply -> read(endpoint, reply))
        .start(
            connections.request(Traffic.REQUEST, endpoint, ask, ask.target(), limitMillis),
            ask.body());
  }

  private Future<Attempt<String>> startAtHome(Endpoint endpoint, long limitMillis) {
    Promise<Attempt<String>> started = Promise.promise();
    home.runOnContext(
        _ -> {
          Attempt<String> attempt = start(endpoint, limitMillis);
          attempt.outcome().onComplete(outcome -> settle(endpoint, outcome));
          started.complete(attempt);
        });
    return started.future();
  }

  private static Future<String> beforeSending(Throwable failure) {
    Fault fault = ((FaultException) failure).fault();
    return Future.failedFuture(new FaultException(fault.beforeSending()));
  }

  /** Gives up a login on a connection that is silent: all calls wait for it. */
  void abandon(Endpoint endpoint, HttpConnection silent) {
    home.runOnContext(
        _ -> {
          Attempt<String> attempt = runningAttempt(endpoint);
          if (attempt != null && silent.equals(attempt.connection())) {
            attempt.abandon(Fault.silent(endpoint));
          }
        });
  }

  private synchronized Attempt<String> runningAttempt(Endpoint endpoint) {
    return pending.getOrDefault(endpoint, Future.succeededFuture()).result();
  }

  /** A token counts at once, although another login may still wait for a silent endpoint. */
  private synchronized void settle(Endpoint endpoint, AsyncResult<String> outcome) {
    pending.remove(endpoint);
    if (outcome.succeeded()) {
      token = Future.succeededFuture(outcome.result());
    }
  }

  /** Forgets the token if that is what a request was refused for. */
  synchronized void noteFault(Fault fault, String used) {
    if (fault.isOfToken() && token != null && Objects.equals(token.result(), used)) {
      token = null;
    }
  }

  private String read(Endpoint endpoint, HttpAnswer reply) throws FaultException {
    JsonObject answer = new JsonObject(reply.body());
    if (reply.isOk()) {
      return Objects.requireNonNull(answer.getString("token"));
    }
    if (answer.getInteger("code") == NOT_ENABLED) {
      return null;
    }
    String detail = Text.format("%s: user %s: %s", endpoint, user, answer.getString("error"));
    throw new FaultException(Fault.loginRefused(reply.status(), detail + hint));
  }
}
