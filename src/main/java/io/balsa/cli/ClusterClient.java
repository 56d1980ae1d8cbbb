package io.balsa.cli;

import io.balsa.cli.ClusterOptions.Connection;
import io.balsa.data.Endpoint;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Sends each request to one member that is ready, and tells what became of it. Repeats nothing that
 * may have been applied: a write that was repeated could meet its own effect.
 */
final class ClusterClient {
  private static final Duration PROBE_MAX = Duration.ofSeconds(3);
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);
  private static final Duration SILENCE_MAX = Duration.ofSeconds(30); // Within a long answer.
  private static final int WAIT_PERCENT =
      70; // Of the timeout. Then the member answers what it knows.
  private static final int OK = 200;
  private static final int UNAUTHORIZED = 401;
  private static final int SERVER_ERROR = 500;
  // Learners take requests too, though they fail the whole of /readyz.
  private static final String READY = "/readyz/linearizable_read";
  private static final int OUT_OF_RANGE = 11; // The code of gRPC for a revision that is not there.
  private static final String NO_USER = "user name is empty";

  private final Connection connection;
  private final MemberClient client;
  private Endpoint member; // Null until a member was found.
  private Duration answerMax = ANSWER_MAX;

  ClusterClient(Connection connection) {
    this.connection = connection;
    client = new MemberClient(connection);
  }

  /** The member that gets the requests. */
  Endpoint member() throws CommandException, InterruptedException {
    if (member == null) {
      member = find();
    }
    return member;
  }

  /** Looks for a member anew, and logs in anew, for the next request. */
  void reconnect() {
    leaveMember();
    client.forgetToken();
  }

  /** Looks for a member anew for the next request. */
  void leaveMember() {
    member = null;
  }

  /** Gives up on later reads and writes after this time, if that is earlier than by default. */
  void limitAnswers(Duration limit) {
    answerMax = shorter(limit, ANSWER_MAX);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }

  /** Finds a member before anything is sent, since a member that hangs still takes connections. */
  private Endpoint find() throws CommandException, InterruptedException {
    try {
      return client.first(connection.endpoints(), url -> probe(url, true));
    } catch (CommandException e) {
      return client.first(connection.endpoints(), url -> probe(url, false));
    }
  }

  private Endpoint probe(Endpoint url, boolean mustBeReady) throws CommandException {
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(shorter(PROBE_MAX, answerMax));
    HttpResponse<Void> answer =
        client.sendAnonymously(url, READY, request, BodyHandlers.discarding());
    if (mustBeReady && answer.statusCode() != OK) {
      throw new CommandException(url + " is not ready");
    }
    return url;
  }

  /** Sends a request that changes nothing. */
  JsonObject read(String path) throws CommandException, InterruptedException {
    HttpResponse<InputStream> answer = send(withWait(path), request(answerMax), false);
    if (answer.statusCode() != OK) {
      throw refusal(answer, false);
    }
    return json(answer);
  }

  /**
   * Sends a request that changes nothing and whose answer can have any length.
   *
   * @param body JSON; null for a GET request
   */
  InputStream stream(String path, JsonObject body) throws CommandException, InterruptedException {
    return stream(path, body, SILENCE_MAX);
  }

  /**
   * The same, with the longest wait for the answer's begin and for each further part.
   *
   * @param headers names and values in turn
   */
  InputStream stream(String path, JsonObject body, Duration silenceMax, String... headers)
      throws CommandException, InterruptedException {
    HttpRequest.Builder request = request(silenceMax, headers);
    if (body != null) {
      request.POST(BodyPublishers.ofString(body.encode()));
    }
    HttpResponse<InputStream> answer = send(path, request, false);
    if (answer.statusCode() != OK) {
      throw refusal(answer, false);
    }
    return answer.body();
  }

  /**
   * Reads keys.
   *
   * @param range a request for a range, as JSON of etcd's gateway
   */
  void read(JsonObject range, RangeReader reader, RangeReader.Sink sink)
      throws CommandException, InterruptedException {
    try {
      reader.read(stream("/v3/kv/range", range, answerMax), sink);
    } catch (IOException e) {
      throw brokeOff(e);
    }
  }

  /**
   * Sends a request that changes something.
   *
   * @param headers names and values in turn
   * @throws CommandException whose exit code and text tell whether the change may be made
   */
  JsonObject write(String method, String path, BodyPublisher body, String... headers)
      throws CommandException, InterruptedException {
    HttpRequest.Builder request = request(answerMax, headers).method(method, body);
    HttpResponse<InputStream> answer = send(withWait(path), request, true);
    if (answer.statusCode() != OK) {
      throw refusal(answer, true);
    }
    try {
      return json(answer);
    } catch (CommandException e) {
      throw CommandException.unknown(e.getMessage());
    }
  }

  /**
   * Sends a request. If its token has expired, which changes nothing, logs in and sends it again.
   */
  private HttpResponse<InputStream> send(String path, HttpRequest.Builder request, boolean isWrite)
      throws CommandException, InterruptedException {
    HttpResponse<InputStream> answer = sendOnce(path, request, isWrite);
    if (answer.statusCode() != UNAUTHORIZED || connection.user().equals(User.NOBODY)) {
      return answer;
    }
    try {
      answer.body().close();
    } catch (IOException e) {
      // Nothing more is needed of it.
    }
    client.forgetToken();
    return sendOnce(path, request, isWrite);
  }

  private HttpResponse<InputStream> sendOnce(
      String path, HttpRequest.Builder request, boolean isWrite)
      throws CommandException, InterruptedException {
    try {
      client.token(member()); // A login that fails changes nothing.
    } catch (CommandException e) {
      throw isWrite ? e.asRefusal() : e;
    }
    try {
      return client.send(member, path, request, BodyHandlers.ofInputStream());
    } catch (CommandException e) {
      if (!isWrite) {
        throw e;
      }
      throw e.getCause() instanceof ConnectException
          ? e.asRefusal()
          : CommandException.unknown(e.getMessage());
    }
  }

  private static HttpRequest.Builder request(Duration timeout, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder().timeout(timeout);
    return headers.length == 0 ? request : request.headers(headers);
  }

  private String withWait(String path) {
    long millis = answerMax.toMillis() * WAIT_PERCENT / 100;
    return path + (path.contains("?") ? "&" : "?") + "timeoutMs=" + millis;
  }

  private JsonObject json(HttpResponse<InputStream> answer) throws CommandException {
    try (InputStream body = answer.body()) {
      return new JsonObject(new String(body.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw brokeOff(e);
    } catch (DecodeException | ClassCastException e) {
      throw MemberClient.notBalsa(member.toString());
    }
  }

  private CommandException brokeOff(IOException failure) {
    String reason =
        failure.getCause() instanceof HttpTimeoutException silence
            ? ": " + silence.getMessage()
            : "";
    return new CommandException("the answer of " + member + " broke off" + reason);
  }

  /** Reads a problem document of {@code /v1}, or an error of etcd's gateway. */
  private CommandException refusal(HttpResponse<InputStream> answer, boolean isWrite) {
    int status = answer.statusCode();
    JsonObject problem;
    try {
      problem = json(answer);
    } catch (CommandException e) {
      problem = new JsonObject();
    }
    Object detail = problem.getValue("detail", problem.getValue("message"));
    String reason =
        detail == null ? member + " answers " + status : SafeText.line(String.valueOf(detail));
    if (status == UNAUTHORIZED && connection.user().equals(User.NOBODY)
        || reason.endsWith(NO_USER)) {
      reason += User.HINT;
    }
    String outcome = problem.getString("outcome", status < SERVER_ERROR ? "refused" : "unknown");
    if (isWrite && !outcome.equals("refused")) {
      return CommandException.unknown(reason);
    }
    String type = problem.getString("type", "");
    String kind = type.substring(type.lastIndexOf(':') + 1);
    boolean isUnmet =
        kind.equals("precondition-failed")
            || kind.equals("compacted")
            || problem.getInteger("code", 0) == OUT_OF_RANGE;
    return isUnmet
        ? CommandException.unmet(reason, kind)
        : CommandException.refused(reason, kind.isEmpty() && status < SERVER_ERROR ? "etcd" : kind);
  }
}
