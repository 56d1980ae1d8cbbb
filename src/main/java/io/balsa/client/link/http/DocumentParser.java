package io.balsa.client.link.http;

import io.balsa.protocol.BinaryJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;

/** Takes a response apart into its documents while it arrives. Not thread-safe. */
interface DocumentParser {
  /**
   * A document of a response.
   *
   * @param bytes its encoded length; 0 if the parser does not measure it
   */
  record Document(JsonObject fields, int bytes) {}

  /** A document is longer than the parser takes. */
  final class TooLongException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    TooLongException(int bytesMax) {
      super("an event has more than " + bytesMax + " bytes, which is the limit");
    }
  }

  /** Returns a parser for a body in {@link BinaryJson}, or else for JSON documents. */
  static DocumentParser of(String contentType) {
    return BinaryJson.isMediaType(contentType)
        ? new BinaryDocumentParser((int) Attempt.ANSWER_BYTES_MAX)
        : new JsonDocumentParser();
  }

  /** Adds the next bytes of the body, which must not be modified afterwards. */
  void feed(Buffer chunk);

  /**
   * Returns the next complete document, or null if there is none yet.
   *
   * @throws RuntimeException if the body is malformed; nothing can be read after that
   */
  Document next();

  /** Notes the end of the body. If JSON ends within a document, {@link #next} then throws. */
  default void end() {}
}
