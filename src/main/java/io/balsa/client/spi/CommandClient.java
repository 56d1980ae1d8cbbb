package io.balsa.client.spi;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.core.Backup;
import io.balsa.client.core.ClientContext;
import io.balsa.client.core.Scheduler;
import io.balsa.client.core.VertxScheduler;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.link.http.CommandLink;
import io.balsa.client.watch.PageReader;
import io.balsa.data.Endpoint;
import io.balsa.doctor.ClusterFacts.Member;
import io.balsa.protocol.RequestKind;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Connects Balsa's command line tool to a cluster. It wraps the ordinary client, and adds raw API
 * requests and requests to one chosen member. Call the methods on a Vert.x context.
 */
public final class CommandClient {
  /** A complete HTTP response, which may have any status. */
  public record Answer(int status, Buffer body) {
    /** Whether it has status 200. */
    public boolean isOk() {
      return status == 200;
    }
  }

  private final CommandLink link;
  private final InternalClient client;
  private final Channel channel;

  /**
   * Creates a client that connects on first use.
   *
   * @param keys the client certificate; null for none
   * @param trust verifies the members' certificates; null for the JVM's default CAs
   */
  public CommandClient(
      Vertx vertx, BalsaClientOptions options, KeyManagerFactory keys, TrustManagerFactory trust) {
    link = new CommandLink(vertx, options, keys, trust);
    Scheduler scheduler = VertxScheduler.create(vertx);
    client = InternalClient.over(scheduler, link);
    channel = new Channel(new ClientContext(scheduler), link, link);
  }

  public InternalClient client() {
    return client;
  }

  /** Sends later requests to the given configured endpoint, until it fails. */
  public void prefer(Endpoint member) {
    link.prefer(member);
  }

  /**
   * Returns the user's token, logging in at this member if necessary; null if no token is needed.
   */
  public Future<String> token(Endpoint member) {
    return link.httpInspector().token(member);
  }

  /**
   * Sends one GET request to the given member. The future succeeds for any HTTP status.
   *
   * @param token the authentication token; null for none
   */
  public Future<Answer> get(Endpoint member, String path, String token) {
    return link.httpInspector()
        .get(member, path, token)
        .map(answer -> new Answer(answer.status(), answer.body()));
  }

  /**
   * Returns whether the members can be asked at the URLs that they advertise. If not, as behind a
   * forwarded port, the contacted member must relay the requests.
   *
   * @param members the JSON of {@code /v1/members}, which {@code contact} has returned
   * @param atPeerUrls whether the peer URLs are meant, and not the client URLs
   */
  public Future<Boolean> advertisedUrlsApply(
      Endpoint contact, JsonObject members, boolean atPeerUrls) {
    return AdvertisedUrls.applyHere(
        link.httpInspector(),
        contact.toString(),
        StatusFacts.members(members),
        atPeerUrls ? Member::peerUrls : Member::clientUrls);
  }

  /** Sends a read-only request to the {@code /v1} API. */
  public Future<JsonObject> read(RequestKind kind, JsonObject document) {
    return link.send(LinkCalls.document(kind, document, Effect.READ));
  }

  /** Sends a write to the {@code /v1} API. It is not retried if its outcome is unknown. */
  public Future<JsonObject> write(RequestKind kind, JsonObject document) {
    return link.send(LinkCalls.document(kind, document, Effect.WRITE));
  }

  /** Sends a machine's encoded command without a session, and gives the encoded result. */
  public Future<Buffer> submit(String machine, byte[] command) {
    return link.send(LinkCalls.submit(machine, command));
  }

  /** Sends a machine's encoded query, and returns the encoded result. */
  public Future<Buffer> query(String machine, byte[] query) {
    return link.send(LinkCalls.query(machine, query));
  }

  /** Returns a reader of the keys with a prefix, whose pages grow with the speed of the link. */
  public PageReader pages(RangeOptions range) {
    return new PageReader(channel, range);
  }

  /** Reads one page of a key range; see {@link CommandLink#range}. */
  public Future<RangeResult> range(Buffer key, Buffer end, RangeOptions page) {
    return link.range(key, end, page);
  }

  /** Starts downloading a backup; see {@link CommandLink#backup(Endpoint, boolean, long)}. */
  public Future<Backup> backup(Endpoint member, boolean needsLeader, long idleMillis) {
    return link.backup(member, needsLeader, idleMillis);
  }
}
