package io.balsa.client.spi;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.core.Backup;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.http.CommandLink;
import io.balsa.data.Endpoint;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * The client of the command line: what applications have, and requests to one chosen member. Must
 * be called on a context.
 */
public final class CommandClient {
  /** A whole response of any status. */
  public record Answer(int status, Buffer body) {
    /** Whether it has status 200. */
    public boolean isOk() {
      return status == 200;
    }
  }

  private final CommandLink link;
  private final InternalClient client;

  /**
   * Connects when it is used.
   *
   * @param keys the client certificate; null for none
   * @param trust checks the certificates of members; null for the authorities of Java
   */
  public CommandClient(
      Vertx vertx, BalsaClientOptions options, KeyManagerFactory keys, TrustManagerFactory trust) {
    link = new CommandLink(vertx, options, keys, trust);
    client = InternalClient.over(vertx, link);
  }

  public InternalClient client() {
    return client;
  }

  /** Sends further requests to this endpoint of the options, until it fails. */
  public void prefer(Endpoint member) {
    link.prefer(member);
  }

  /** The user's token, after a login at this member if there is none; null if none is needed. */
  public Future<String> token(Endpoint member) {
    return link.httpInspector().token(member);
  }

  /**
   * Sends a GET request once, to any member. Any status is a success.
   *
   * @param token null for none
   */
  public Future<Answer> get(Endpoint member, String path, String token) {
    return link.httpInspector()
        .get(member, path, token)
        .map(answer -> new Answer(answer.status(), answer.body()));
  }

  /** Sends a request of {@code /v1} that changes nothing. */
  public Future<JsonObject> read(RequestKind kind, JsonObject document) {
    return link.send(LinkCalls.document(kind, document, Effect.READ));
  }

  /** Sends a request of {@code /v1}, and does not repeat it if its outcome is unknown. */
  public Future<JsonObject> write(RequestKind kind, JsonObject document) {
    return link.send(LinkCalls.document(kind, document, Effect.WRITE));
  }

  /** Sends a machine's encoded command without a session, and gives the encoded result. */
  public Future<Buffer> submit(String machine, byte[] command) {
    return link.send(LinkCalls.submit(machine, command));
  }

  /** The same for a query. */
  public Future<Buffer> query(String machine, byte[] query) {
    return link.send(LinkCalls.query(machine, query));
  }

  /** As {@link LinkCalls#range(RangeOptions, Long)}. */
  public Future<RangeResult> page(RangeOptions page, Long maxBytes) {
    return link.send(LinkCalls.range(page, maxBytes));
  }

  /** As {@link CommandLink#range}. */
  public Future<RangeResult> range(Buffer key, Buffer end, RangeOptions page) {
    return link.range(key, end, page);
  }

  /** As {@link CommandLink#backup(Endpoint, boolean, long)}. */
  public Future<Backup> backup(Endpoint member, boolean needsLeader, long idleMillis) {
    return link.backup(member, needsLeader, idleMillis);
  }
}
