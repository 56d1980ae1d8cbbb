package io.balsa.client.link.http;

import io.balsa.client.link.Fault;
import io.balsa.client.link.FaultException;
import io.balsa.data.Checks;
import io.balsa.data.Endpoint;
import io.balsa.protocol.BinaryJson;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.json.JsonObject;

/** A whole answer. */
public record HttpAnswer(int status, MultiMap headers, Buffer body) {
  /** Whether it has status 200. */
  public boolean isOk() {
    return status == 200;
  }

  /** Whether a member does not know the request's method there, or a proxy forbids it. */
  boolean refusesMethod() {
    return status == 405 || (status == 403 && fault().isBadAnswer());
  }

  /** Whether a proxy may have refused the request for its binary body. */
  boolean refusesBinaryBody() {
    return (status == 400 && fault().isBadAnswer()) || status == 415 || refusesMethod();
  }

  /** Explains why a response has the text format of other HTTP clients, which is not read here. */
  static String notBinary(Endpoint endpoint, String contentType) {
    return endpoint
        + " responds with "
        + contentType
        + ", but this client needs Balsa's binary format: let a proxy pass on the header Accept";
  }

  boolean isOfPeerPort() {
    return Fault.isOfPeerPort(status, headers.get(HttpHeaders.CONTENT_TYPE));
  }

  /** The same, if it is a result of {@code /v1}. */
  HttpAnswer ok() throws FaultException {
    if (!isOk()) {
      throw new FaultException(fault());
    }
    return this;
  }

  /**
   * Decodes the body as one document, in the encoding that the member has chosen.
   *
   * @throws RuntimeException if the body is malformed
   */
  JsonObject document() {
    if (!BinaryJson.isMediaType(headers.get(HttpHeaders.CONTENT_TYPE))) {
      return new JsonObject(body);
    }
    BinaryDocumentParser parser = new BinaryDocumentParser();
    parser.feed(body);
    BinaryDocumentParser.Document document = parser.next();
    Checks.argument(document != null, "binary JSON: the document is incomplete");
    return document.fields();
  }

  /** What it says if it is no result. */
  Fault fault() {
    return Fault.of(status, headers.get(HttpHeaders.CONTENT_TYPE), body);
  }
}
