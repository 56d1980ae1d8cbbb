package io.balsa.client.link.http;

import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.data.Endpoint;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.BinaryPages;
import io.balsa.protocol.Problem;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpHeaders;

/** An attempt that ends with one answer. */
final class AnswerAttempt<T> extends Attempt<T> {
  // A page is in memory several times while it is parsed.
  private static final long PAGE_BYTES_MAX =
      Math.min(ANSWER_BYTES_MAX, Runtime.getRuntime().maxMemory() / 8);

  private final Endpoint endpoint;
  private final boolean isPage;
  private final Reader<T> reader;
  private long receivingNanosMax = Long.MAX_VALUE;

  /** Makes the result of an answer. An unchecked exception means that Balsa did not send it. */
  interface Reader<T> {
    T read(HttpAnswer reply) throws FaultException;
  }

  /**
   * Not started yet.
   *
   * @param isPage whether it reads a page of keys, which the caller can make shorter
   */
  AnswerAttempt(
      Vertx vertx, Endpoint endpoint, long limitMillis, boolean isPage, Reader<T> reader) {
    super(vertx, endpoint, limitMillis);
    this.endpoint = endpoint;
    this.isPage = isPage;
    this.reader = reader;
  }

  /** Makes a page fail as too large once it has been arriving for longer than the given time. */
  AnswerAttempt<T> receivingWithin(long nanos) {
    receivingNanosMax = nanos;
    return this;
  }

  @Override
  void answered(HttpClientRequest sent, HttpClientResponse response) {
    String type = response.getHeader(HttpHeaders.CONTENT_TYPE);
    if (BinaryPages.isMediaType(type) || BinaryJson.isMediaType(type)) {
      collectChunks(response);
    } else {
      collect(response);
    }
  }

  @Override
  Fault checkLength(long bytes) {
    if (transfer().receivingNanos() > receivingNanosMax) {
      return Fault.of(Problem.tooLarge("page: arrives too slowly: read fewer keys"));
    }
    return isPage && bytes > PAGE_BYTES_MAX
        ? Fault.of(
            Problem.tooLarge("page: more than " + PAGE_BYTES_MAX + " bytes: read fewer keys"))
        : super.checkLength(bytes);
  }

  @Override
  void read(HttpAnswer reply) {
    T result;
    try {
      result = reader.read(reply);
    } catch (FaultException e) {
      fail(e.fault());
      return;
    } catch (RuntimeException e) { // Not JSON, or fields that are missing or of other types.
      fail(
          reply.isOfPeerPort()
              ? reply.fault()
              : Fault.badAnswer(endpoint + ": malformed response: " + Fault.reason(e)));
      return;
    }
    succeed(result);
  }
}
