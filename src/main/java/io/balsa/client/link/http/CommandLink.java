package io.balsa.client.link.http;

import io.balsa.client.BalsaClientOptions;
import io.balsa.client.Consistency;
import io.balsa.client.ErrorKinds;
import io.balsa.client.RangeOptions;
import io.balsa.client.RangeResult;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.ClientLimits;
import io.balsa.client.link.Effect;
import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.data.Endpoint;
import io.balsa.net.Http2Client;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpVersion;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * An {@link HttpLink} for the command line, with what applications do not need: a preferred member,
 * and ranges between two keys. Must be called on a context.
 */
public final class CommandLink extends HttpLink {
  private static final int CONNECT_MILLIS_MAX = 5_000;
  private static final int TOO_LARGE = 413;

  /**
   * Uses HTTP/1.1: a command has nothing to multiplex, and loads fewer classes that way. It uses no
   * batches and does not look for the leader: it chooses its member, and makes few calls.
   *
   * @param keys the client certificate; null for none
   * @param trust checks the certificates of members; null for the authorities of Java
   */
  public CommandLink(
      Vertx vertx, BalsaClientOptions options, KeyManagerFactory keys, TrustManagerFactory trust) {
    super(
        vertx,
        options,
        ClientLimits.DEFAULT,
        Http2Client.options(keys, trust)
            .setProtocolVersion(HttpVersion.HTTP_1_1)
            .setUseAlpn(false)
            .setConnectTimeout(CONNECT_MILLIS_MAX),
        /* usesBatches= */ false);
    connections.proveKey(keys);
  }

  /** A command may read large values over a slow link, so only silence counts as a timeout. */
  @Override
  <T> AnswerAttempt<T> attempt(
      Endpoint member, long limitMillis, boolean isPage, AnswerAttempt.Reader<T> reader) {
    AnswerAttempt<T> attempt = super.attempt(member, limitMillis, isPage, checked(member, reader));
    attempt.extendUntil(Deadline.NEVER);
    return attempt;
  }

  /** A client error that is no JSON is not retried: most likely the user has mistyped the port. */
  private static <T> AnswerAttempt.Reader<T> checked(
      Endpoint member, AnswerAttempt.Reader<T> reader) {
    return reply -> {
      int status = reply.status();
      if (status / 100 == 4
          && status != TOO_LARGE // As from a proxy.
          && !String.valueOf(reply.headers().get(HttpHeaders.CONTENT_TYPE)).contains("json")) {
        throw new FaultException(
            Fault.refused(status, ErrorKinds.FOREIGN_SERVER, member + " answers " + status));
      }
      return reader.read(reply);
    };
  }

  /** Sends further requests to this endpoint of the options, until it fails. */
  public void prefer(Endpoint member) {
    endpoints.use(member);
  }

  /**
   * Reads a page of the keys from {@code key} up to, but without, {@code end}.
   *
   * @param end empty for one key
   * @param page its prefix is ignored
   * @return with the store's current revision, and a count without the keys of earlier pages
   */
  public Future<RangeResult> range(Buffer key, Buffer end, RangeOptions page) {
    return send(
        EtcdGateway.range(key, end, page),
        Effect.READ,
        /* needsQuorum= */ page.getConsistency() != Consistency.SERIALIZABLE,
        /* isPage= */ true,
        reply -> EtcdGateway.page(EtcdGateway.result(reply), page));
  }
}
