package io.balsa.cli;

import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.data.Endpoint;
import io.balsa.data.Text;
import io.balsa.net.ConnectFailure;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Sends HTTP requests to members as one user. Any thread. */
final class MemberClient {
  private static final Duration CONNECT_MAX = Duration.ofSeconds(5);
  private static final Duration LOGIN_MAX = Duration.ofSeconds(10);
  private static final Duration ANSWER_MAX = Duration.ofSeconds(30); // If a request has no timeout.
  private static final int OK = 200;
  private static final int NOT_ENABLED =
      9; // etcd's "authentication is not enabled" has this code alone.
  private static final int UNAVAILABLE = 14; // The code of gRPC for what may pass.
  private static final String NO_TOKEN = "";

  private final HttpClient http;
  private final User user;
  private final ExecutorService threads = Executors.newCachedThreadPool(MemberClient::daemon);
  private volatile String token; // Null before the login. Valid at all members.

  /** For the members that {@code connection} reaches. */
  MemberClient(Connection connection) {
    this.user = connection.user();
    token = user.equals(User.NOBODY) ? NO_TOKEN : null;
    http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_MAX)
            .sslContext(connection.tls().context())
            .build();
  }

  /** A request to one member. */
  interface Query<T> {
    T ask(Endpoint member) throws CommandException;
  }

  /**
   * Asks all members at the same time, so that one that hangs delays nobody.
   *
   * @return the first answer; the other requests are cancelled
   * @throws CommandException with the reasons of all, if all fail
   */
  <T> T first(List<Endpoint> members, Query<T> query)
      throws CommandException, InterruptedException {
    var answers = new ExecutorCompletionService<T>(threads);
    List<Future<T>> asked =
        members.stream().map(member -> answers.submit(() -> query.ask(member))).toList();
    for (int i = 0; i < asked.size(); i++) {
      try {
        T answer = answers.take().get();
        asked.forEach(each -> each.cancel(true));
        return answer;
      } catch (ExecutionException e) {
        // Its reason is read below, in the order of the members.
      }
    }
    List<String> reasons = new ArrayList<>();
    for (Future<T> failed : asked) {
      try {
        failed.get();
      } catch (ExecutionException e) {
        reasons.add(String.valueOf(e.getCause().getMessage()));
      }
    }
    throw new CommandException(String.join("; ", reasons));
  }

  /** Runs {@code work} beside the caller. */
  <T> Future<T> submit(Callable<T> work) {
    return threads.submit(work);
  }

  private static Thread daemon(Runnable work) {
    Thread thread = new Thread(work, "balsa-client");
    thread.setDaemon(true);
    return thread;
  }

  /** The error for an answer that is not in the format of Balsa. */
  static CommandException notBalsa(String url) {
    return new CommandException(url + " answers unlike a Balsa member");
  }

  /**
   * Sends a request with the user's token, and logs in first if there is none yet.
   *
   * @param request to {@code path} at this member. Its timeout limits the wait for the headers, and
   *     then each wait for a part of the body
   * @throws CommandException naming the member and what is wrong
   */
  <T> HttpResponse<T> send(
      Endpoint member, String path, HttpRequest.Builder request, BodyHandler<T> body)
      throws CommandException {
    String shown = token(member);
    if (shown != null) {
      request.setHeader("Authorization", shown);
    }
    return sendAnonymously(member, path, request, body);
  }

  /** Sends a request without the user's token. */
  <T> HttpResponse<T> sendAnonymously(
      Endpoint member, String path, HttpRequest.Builder request, BodyHandler<T> body)
      throws CommandException {
    return send(member, request.uri(uri(member, path)), body);
  }

  /** The JDK's client takes no host name with an underscore, so such a one is resolved here. */
  private static URI uri(Endpoint member, String path) throws CommandException {
    URI uri = URI.create(member + path);
    if (uri.getHost() != null) {
      return uri;
    }
    if (member.tls()) {
      throw new CommandException(
          member
              + ": Java checks no certificate against such a host name: use letters, digits and hyphens, or an IP address");
    }
    try {
      String address = InetAddress.getByName(member.host()).getHostAddress();
      return URI.create(new Endpoint(false, address, member.port()) + path);
    } catch (UnknownHostException e) {
      throw new CommandException(member + " " + ConnectFailure.phrase(e, false), e);
    }
  }

  /** The user's token, after a login if there is none yet; null if none is needed. */
  String token(Endpoint member) throws CommandException {
    if (token == null) {
      token = logIn(member);
    }
    return token.equals(NO_TOKEN) ? null : token;
  }

  /** Lets the next request log in again: tokens end. */
  void forgetToken() {
    if (!user.equals(User.NOBODY)) {
      token = null;
    }
  }

  private <T> HttpResponse<T> send(
      Endpoint member, HttpRequest.Builder request, BodyHandler<T> body) throws CommandException {
    HttpRequest built = request.build();
    Duration limit = built.timeout().orElse(ANSWER_MAX);
    try {
      return http.send(request.timeout(limit).build(), SilenceLimit.of(body, limit));
    } catch (IOException e) {
      throw new CommandException(member + " " + ConnectFailure.phrase(e, member.tls()), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException("interrupted");
    }
  }

  private String logIn(Endpoint member) throws CommandException {
    JsonObject login = new JsonObject().put("name", user.name()).put("password", user.password());
    HttpResponse<String> response =
        send(
            member,
            HttpRequest.newBuilder(uri(member, "/v3/auth/authenticate"))
                .timeout(LOGIN_MAX)
                .POST(BodyPublishers.ofString(login.encode())),
            BodyHandlers.ofString());
    try {
      JsonObject answer = new JsonObject(response.body());
      if (response.statusCode() == OK && answer.getString("token") != null) {
        return answer.getString("token");
      }
      if (answer.getInteger("code", 0) == NOT_ENABLED) {
        return NO_TOKEN;
      }
      if (answer.getString("error") != null) {
        String reason =
            Text.format("%s: user %s: %s", member, user.name(), answer.getString("error"));
        throw answer.getInteger("code", 0) == UNAVAILABLE
            ? new CommandException(reason)
            : CommandException.ofLogin(reason);
      }
    } catch (DecodeException | ClassCastException e) {
      // Reported below, like any other answer.
    }
    throw notBalsa(member.toString());
  }
}
