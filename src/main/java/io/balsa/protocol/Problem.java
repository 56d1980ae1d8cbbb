package io.balsa.protocol;

import io.balsa.data.Checks;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.WatchEvent;
import io.vertx.core.json.JsonObject;
import java.util.Objects;

/**
 * Why a request was not done, as every API tells it; over HTTP in a problem document (RFC 9457).
 *
 * @param kind the last part of {@code type}: stable, for programs
 * @param title the kind in words, the same each time it occurs
 * @param detail what was found and the rule, for people
 * @param unknown whether the request may still take effect
 * @param code a machine's code for its refusal; null for none
 */
public record Problem(
    int status, String kind, String title, String detail, boolean unknown, String code) {
  /** The media type of a problem document. */
  public static final String CONTENT_TYPE = "application/problem+json";

  private static final String TYPE = "urn:balsa:problem:";
  private static final String CODE = "code";
  private static final String OUTCOME = "outcome";
  private static final String REFUSED = "refused";
  private static final String UNKNOWN = "unknown";
  private static final int QUOTED_CHARS_MAX = 100;

  /** Without a code. */
  public Problem(int status, String kind, String title, String detail, boolean unknown) {
    this(status, kind, title, detail, unknown, null);
  }

  /** The replica's refusal. */
  public static Problem of(Reply.Refused refused) {
    return of(refused.refusal(), refused.unknown(), refused.detail(), refused.code());
  }

  /** Describes why a watch was refused or has ended. */
  public static Problem of(WatchEvent.Ended end) {
    return end.refusal() == null ? unavailable(end.reason()) : of(end.refusal(), end.reason());
  }

  /** A refusal after which certainly nothing has happened. */
  public static Problem of(Refusal refusal, String detail) {
    return of(refusal, false, detail, null);
  }

  private static Problem of(Refusal refusal, boolean unknown, String detail, String code) {
    RefusalCodes codes = RefusalCodes.of(refusal);
    return new Problem(codes.http(), codes.kind(), codes.title(), detail, unknown, code);
  }

  /** The request breaks a rule. */
  public static Problem invalid(String detail) {
    return of(Refusal.INVALID, detail);
  }

  /** A browser asks for the page of another site. */
  public static Problem foreignOrigin(String detail) {
    return refused(403, "foreign-origin", "cross-origin request", detail);
  }

  /** The request is for a host that this member is not. */
  public static Problem foreignHost(String detail) {
    return refused(421, "foreign-host", "request for another host", detail);
  }

  /** A read of a key that does not exist. */
  public static Problem keyNotFound() {
    return of(Refusal.KEY_NOT_FOUND, "the key does not exist");
  }

  /** There is nothing at this path. */
  public static Problem routeNotFound(String path) {
    return refused(404, "route-not-found", "no such resource", "path: found " + quote(path));
  }

  /** The path takes other methods. */
  public static Problem methodNotAllowed(String method, String allowed) {
    return refused(
        405,
        "method-not-allowed",
        "method not allowed",
        "method: found " + quote(method) + ", expected one of " + allowed);
  }

  /** The request takes too long to come. */
  public static Problem tooSlow(String detail) {
    return refused(408, "request-timeout", "request took too long", detail);
  }

  /** The body is longer than the limit. */
  public static Problem tooLarge(String detail) {
    return refused(413, "too-large", "request too large", detail);
  }

  /** The request line is longer than the limit. */
  public static Problem uriTooLong(String detail) {
    return refused(414, "uri-too-long", "request line too long", detail);
  }

  /** There is no room for one more. */
  public static Problem tooManyRequests(String detail) {
    return of(Refusal.TOO_MANY_REQUESTS, detail);
  }

  /** The headers are longer than the limit. */
  public static Problem headersTooLarge(String detail) {
    return refused(431, "headers-too-large", "request headers too large", detail);
  }

  /**
   * The member stops.
   *
   * @param unknown whether the request may have been passed on
   */
  public static Problem stopping(boolean unknown) {
    return of(Refusal.STOPPING, unknown, "the member is stopping", null);
  }

  /** This member cannot serve a watch now; another may. */
  public static Problem unavailable(String detail) {
    return refused(503, "unavailable", "watch unavailable", detail);
  }

  /** A fault of our own before the replica was asked; what it was stands in the log. */
  public static Problem internal() {
    return refused(500, "internal", "internal error", "the member failed to handle the request");
  }

  /** A fault of our own after the replica was asked: nobody can say that nothing happened. */
  public static Problem internalAfterCall() {
    return new Problem(
        503, "internal", "internal error", "the member failed to respond to the request", true);
  }

  private static Problem refused(int status, String kind, String title, String detail) {
    return new Problem(status, kind, title, detail, false);
  }

  /** Writes the problem document of HTTP. */
  public void write(JsonWriter json) {
    json.object();
    json.text("type", TYPE + kind);
    json.text("title", title);
    json.number("status", status);
    json.text("detail", detail);
    json.text(OUTCOME, unknown ? UNKNOWN : REFUSED);
    if (code != null) {
      json.text(CODE, code);
    }
    json.endObject();
  }

  /**
   * Reads what {@link #write} wrote.
   *
   * @throws RuntimeException if it is another document
   */
  public static Problem read(JsonObject json) {
    String type = json.getString("type");
    Checks.argument(type.startsWith(TYPE), "problem: type of another service: %s", type);
    return new Problem(
        json.getInteger("status"),
        type.substring(TYPE.length()),
        json.getString("title"),
        Objects.requireNonNull(json.getString("detail"), "detail"),
        isUnknown(json),
        json.getString(CODE));
  }

  /** The failure message of the event bus; the status is the failure code. */
  public String toBusMessage() {
    JsonObject json =
        new JsonObject()
            .put("kind", kind)
            .put("detail", detail)
            .put(OUTCOME, unknown ? UNKNOWN : REFUSED);
    return (code == null ? json : json.put(CODE, code)).encode();
  }

  /**
   * Reads what {@link #toBusMessage} wrote.
   *
   * @throws RuntimeException if it is another message
   */
  public static Problem ofBusMessage(int status, String message) {
    JsonObject json = new JsonObject(message);
    String kind = Objects.requireNonNull(json.getString("kind"), "kind");
    return new Problem(
        status, kind, kind, json.getString("detail"), isUnknown(json), json.getString(CODE));
  }

  private static boolean isUnknown(JsonObject json) {
    String outcome = json.getString(OUTCOME);
    boolean isUnknown = UNKNOWN.equals(outcome);
    Checks.argument(isUnknown || REFUSED.equals(outcome), "problem: unknown outcome: %s", outcome);
    return isUnknown;
  }

  /** A client's value as it may stand in an answer: bounded. */
  public static String quote(String value) {
    return value.length() <= QUOTED_CHARS_MAX
        ? "'" + value + "'"
        : "'" + value.substring(0, QUOTED_CHARS_MAX) + "...' of " + value.length() + " characters";
  }
}
