package io.balsa.client.link;

import io.balsa.client.BalsaException;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.balsa.data.Endpoint;
import io.balsa.net.TlsFailure;
import io.balsa.protocol.Problem;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.net.UnknownHostException;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * Why one attempt at a request brought no result.
 *
 * @param status the HTTP status that it has, or that stands for it
 * @param kind a stable name, for programs
 * @param detail for people
 * @param code a machine's code for its refusal; null for none
 * @param cause the failure of the connection; null if there was none
 * @param timeoutDetail builds the detail for a time limit such as "500 ms"; null unless the attempt
 *     has run out of time
 */
public record Fault(
    Certainty certainty,
    int status,
    String kind,
    String detail,
    String code,
    Throwable cause,
    UnaryOperator<String> timeoutDetail) {
  private static final int INVALID = 400;
  private static final int FORBIDDEN = 403;
  private static final int UNAUTHENTICATED = 401;
  private static final int CONFLICT = 409;
  private static final int TOO_LARGE = 413;
  private static final int UNSUPPORTED_MEDIA_TYPE = 415;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int INTERNAL_ERROR = 500;
  private static final int BAD_GATEWAY = 502;
  private static final int UNAVAILABLE = 503;
  private static final int TIMEOUT = 504;
  private static final int SHOWN_CHARS_MAX = 200;
  private static final String PEER_PORT_HINT =
      " (if this is a member's peer port, use its client port, or connect with seeds)";

  /** What is known of the request. */
  public enum Certainty {
    /** There was no connection: nothing was sent. */
    NOT_SENT,
    /** A member says that nothing has happened. */
    REFUSED,
    /** A member says that it may happen. */
    UNKNOWN,
    /** Nothing came back that Balsa could have said. */
    LOST
  }

  Fault(Certainty certainty, int status, String kind, String detail) {
    this(certainty, status, kind, detail, null, null, null);
  }

  /** The same with a cause. */
  public Fault because(Throwable failure) {
    return new Fault(certainty, status, kind, detail, code, failure, timeoutDetail);
  }

  /** Marks the attempt as out of time, so that the call can name its own limit instead. */
  public Fault timedOut(UnaryOperator<String> detailForLimit) {
    return new Fault(certainty, status, kind, detail, code, cause, detailForLimit);
  }

  /** Returns this fault with the call's time limit in place of the attempt's, if it names one. */
  Fault withCallLimit(long millis) {
    return timeoutDetail == null
        ? this
        : withDetail(timeoutDetail.apply("the call's limit of " + millis + " ms"));
  }

  Fault withDetail(String text) {
    return new Fault(certainty, status, kind, text, code, cause, null);
  }

  /** There was no connection. */
  public static Fault notSent(String detail) {
    return new Fault(Certainty.NOT_SENT, UNAVAILABLE, ErrorKinds.UNREACHABLE, detail);
  }

  /** No connection to the endpoint could be opened. */
  public static Fault unreachable(Endpoint endpoint, Throwable cause) {
    String hint = TlsFailure.mayBePeerPort(cause) ? PEER_PORT_HINT : "";
    Fault fault = notSent(endpoint + ": " + reason(cause) + hint).because(cause);
    return cause instanceof TimeoutException
        ? fault.timedOut(limit -> endpoint + ": no connection within " + limit)
        : fault;
  }

  /** Nobody listens: nothing was sent. */
  public static Fault noMember(String detail) {
    return new Fault(Certainty.NOT_SENT, UNAVAILABLE, ErrorKinds.NO_MEMBER, detail);
  }

  /** The connection broke when the request was sent, in part at least. */
  public static Fault lost(String detail) {
    return new Fault(Certainty.LOST, UNAVAILABLE, ErrorKinds.CONNECTION_LOST, detail);
  }

  /** The request was sent on a connection that has gone silent. */
  public static Fault silent(Endpoint endpoint) {
    return lost(endpoint + ": the connection is silent");
  }

  /** No answer came in time. */
  public static Fault timeout(String detail) {
    return new Fault(Certainty.LOST, TIMEOUT, ErrorKinds.TIMEOUT, detail);
  }

  /** The answer is none that Balsa gives. */
  public static Fault badAnswer(String detail) {
    return new Fault(Certainty.LOST, BAD_GATEWAY, ErrorKinds.BAD_ANSWER, shortened(detail));
  }

  /** A member says that nothing has happened. */
  public static Fault refused(int status, String kind, String detail) {
    return new Fault(Certainty.REFUSED, status, kind, detail);
  }

  /** The call breaks a rule, and was not sent. */
  public static Fault invalid(String detail) {
    return refused(INVALID, ErrorKinds.INVALID, detail);
  }

  /** The cluster gives the user no token, with this status; now, if it is one that may pass. */
  public static Fault loginRefused(int status, String detail) {
    Fault told = refused(status, ErrorKinds.LOGIN_REFUSED, detail);
    return told.isTransient() ? told : refused(UNAUTHENTICATED, ErrorKinds.LOGIN_REFUSED, detail);
  }

  /** An administrative request of a client over the event bus. */
  public static Fault notOnEventBus() {
    return refused(
        FORBIDDEN,
        ErrorKinds.NOT_ON_EVENT_BUS,
        "the event bus does not carry administration: use BalsaClient.create, or the client of an"
            + " embedded member");
  }

  /** This client has failed with an event, as for lack of memory. */
  public static Fault undelivered(Throwable cause) {
    return refused(
        INTERNAL_ERROR,
        ErrorKinds.INTERNAL,
        shortened("watch: an event could not be delivered: " + cause));
  }

  /** The client was closed. */
  public static Fault closed(boolean sent) {
    return new Fault(
        sent ? Certainty.LOST : Certainty.NOT_SENT,
        CONFLICT,
        ErrorKinds.CLIENT_CLOSED,
        "the client is closed");
  }

  /** The time was over before there was a turn to be sent. */
  static Fault notSentInTime(String detail) {
    return new Fault(Certainty.NOT_SENT, TIMEOUT, ErrorKinds.TIMEOUT, detail);
  }

  /** Its status marks it as temporary: leases and streams outlast a short mismatch. */
  static Fault clusterMismatch(String clusters) {
    return new Fault(
        Certainty.NOT_SENT,
        UNAVAILABLE,
        ErrorKinds.CLUSTER_MISMATCH,
        "the endpoints belong to different clusters: "
            + clusters
            + ": list the endpoints of one cluster, or stop the other");
  }

  /** There is no room for one more request in this client. */
  static Fault tooMany(String detail) {
    return new Fault(Certainty.NOT_SENT, TOO_MANY_REQUESTS, ErrorKinds.TOO_MANY_REQUESTS, detail);
  }

  /** What an answer says that is not the result. */
  public static Fault of(int status, String contentType, Buffer body) {
    String what = "a response with status " + status + " and type " + contentType;
    if (contentType == null || !contentType.startsWith(Problem.CONTENT_TYPE)) {
      return status == TOO_LARGE
          ? of(Problem.tooLarge("a proxy has refused the request as too large: raise its limit"))
          : badAnswer(isOfPeerPort(status, contentType) ? what + PEER_PORT_HINT : what);
    }
    try {
      Problem problem = Problem.read(new JsonObject(body));
      return problem.status() == status
          ? of(problem)
          : badAnswer(what + ": the problem has status " + problem.status());
    } catch (RuntimeException e) { // Not JSON, or fields that are missing or of other types.
      return badAnswer(what + ": " + e.getMessage());
    }
  }

  /** Whether this is how the gRPC server on a peer port responds to a client's request. */
  public static boolean isOfPeerPort(int status, String contentType) {
    return status == UNSUPPORTED_MEDIA_TYPE && contentType == null;
  }

  /** A member says that nothing has happened, or that something may. */
  public static Fault of(Problem problem) {
    return new Fault(
        problem.unknown() ? Certainty.UNKNOWN : Certainty.REFUSED,
        problem.status(),
        problem.kind(),
        problem.detail(),
        problem.code(),
        null,
        null);
  }

  /** The same of a request that waited for the one which failed so. */
  public Fault beforeSending() {
    return isUncertain()
        ? new Fault(Certainty.NOT_SENT, status, kind, detail, code, cause, timeoutDetail)
        : this;
  }

  /** Whether the request may have been done, or may yet be. */
  boolean isUncertain() {
    return certainty == Certainty.UNKNOWN || certainty == Certainty.LOST;
  }

  /** Whether the same request may well be done if it is sent again. */
  boolean isTransient() {
    return certainty != Certainty.REFUSED
        || status == TOO_MANY_REQUESTS
        || status == UNAVAILABLE
        || status == TIMEOUT;
  }

  /** Whether a member has refused the request for overload. A refused login has another kind. */
  boolean isOverload() {
    return certainty == Certainty.REFUSED && kind.equals(ErrorKinds.TOO_MANY_REQUESTS);
  }

  /** Whether another member should be asked: too many requests can be too many anywhere. */
  public boolean leavesEndpoint() {
    return isTransient() && status != TOO_MANY_REQUESTS && !ClientErrors.isResultGone(kind);
  }

  /** Whether a member has answered that it cannot serve now, as one without a leader does. */
  boolean isOfMember() {
    return leavesEndpoint() && (certainty == Certainty.REFUSED || certainty == Certainty.UNKNOWN);
  }

  /** Whether nothing was sent because of a refused handshake, a wrong port or an unknown host. */
  boolean suggestsWrongSetting() {
    return certainty == Certainty.NOT_SENT
        && (TlsFailure.reason(cause).isPresent()
            || TlsFailure.mayBePeerPort(cause)
            || cause instanceof UnknownHostException);
  }

  /** Whether nothing was sent because the time for a connection ran out. */
  boolean isConnectTimeout() {
    return certainty == Certainty.NOT_SENT
        && kind.equals(ErrorKinds.UNREACHABLE)
        && (cause == null || cause instanceof TimeoutException);
  }

  /** Whether a member has refused the request because it knows no leader. */
  boolean isNoLeader() {
    return certainty == Certainty.REFUSED && kind.equals(ErrorKinds.NO_LEADER);
  }

  /** Whether the attempt has timed out, found no member, or lost its connection. */
  boolean isTimeoutOrConnectionError() {
    return switch (kind) {
      case ErrorKinds.TIMEOUT,
          ErrorKinds.UNREACHABLE,
          ErrorKinds.CONNECTION_LOST,
          ErrorKinds.NO_MEMBER ->
          true;
      default -> false;
    };
  }

  /** Whether something answered, but not as Balsa does. */
  public boolean isBadAnswer() {
    return kind.equals(ErrorKinds.BAD_ANSWER);
  }

  /** Whether the request was refused for its token, or for want of one. */
  public boolean isOfToken() {
    return certainty == Certainty.REFUSED
        && status == UNAUTHENTICATED
        && !kind.equals(ErrorKinds.LOGIN_REFUSED);
  }

  /** What the caller of a request is told. */
  public BalsaException asException() {
    return isUncertain() ? asUnknown() : asRefused();
  }

  public RefusedException asRefused() {
    return ClientErrors.refused(status, kind, detail, code);
  }

  BalsaException asUnknown() {
    return ClientErrors.unknown(status, kind, detail);
  }

  /** What is known of a failure of the transport, for people. */
  public static String reason(Throwable cause) {
    return TlsFailure.reason(cause)
        .orElseGet(
            () ->
                cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage());
  }

  private static String shortened(String text) {
    return text.length() <= SHOWN_CHARS_MAX ? text : text.substring(0, SHOWN_CHARS_MAX) + "...";
  }
}
