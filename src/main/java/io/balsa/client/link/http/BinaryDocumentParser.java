package io.balsa.client.link.http;

import io.balsa.data.MalformedException;
import io.balsa.data.ProtoReader;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.BinaryJsonReader;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Parses documents in the encoding of {@link BinaryJson}. It keeps the chunks of a token until all
 * of them have arrived, so that a large value is copied only once. Not thread-safe.
 */
final class BinaryDocumentParser {
  /** A document of a response, with its encoded length. */
  record Document(JsonObject fields, int bytes) {}

  /** A document is longer than the parser takes. */
  static final class TooLongException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    TooLongException(int bytesMax) {
      super("an event has more than " + bytesMax + " bytes, which is the limit");
    }
  }

  private final int documentBytesMax;
  private final BinaryJsonReader documents = new BinaryJsonReader();
  private final List<Buffer> chunks = new ArrayList<>();
  private int position; // The start of the next token, counted from the first chunk.
  private long missingBytes = 1; // No token can be complete before so many more have arrived.
  private ProtoReader<Buffer> tokens; // Reads the chunks; null if a token is incomplete.
  private long documentBytes; // The length of the current document's tokens so far.

  BinaryDocumentParser() {
    this((int) Attempt.ANSWER_BYTES_MAX);
  }

  BinaryDocumentParser(int documentBytesMax) {
    this.documentBytesMax = documentBytesMax;
  }

  /** Adds the next bytes of the body, which must not be modified afterwards. */
  void feed(Buffer chunk) {
    chunks.add(chunk);
    missingBytes -= chunk.length();
    tokens = null;
  }

  /**
   * Returns the next complete document, or null if there is none yet.
   *
   * @throws RuntimeException if the body is malformed; nothing can be read after that
   */
  Document next() {
    if (missingBytes > 0) {
      return null;
    }
    if (tokens == null) {
      dropReadChunks();
      tokens = BufferInput.reader(JoinedBuffers.ofChunks(chunks), position);
    }
    try {
      return readTokens();
    } catch (MalformedException e) {
      throw new IllegalArgumentException("binary JSON: " + e.getMessage(), e);
    }
  }

  private Document readTokens() throws MalformedException {
    while (tokens.nextIfComplete()) {
      documentBytes += tokens.position() - position;
      position = tokens.position();
      checkLength(documentBytes);
      Map<String, Object> fields = documents.take(tokens);
      if (fields != null) {
        Document document = new Document(new JsonObject(fields), (int) documentBytes);
        documentBytes = 0;
        return document;
      }
    }
    missingBytes = tokens.missingBytes();
    tokens = null;
    dropReadChunks();
    checkLength(documentBytes + missingBytes);
    return null;
  }

  private void dropReadChunks() {
    int read = 0;
    while (read < chunks.size() && chunks.get(read).length() <= position) {
      position -= chunks.get(read++).length();
    }
    chunks.subList(0, read).clear();
  }

  private void checkLength(long bytes) {
    if (bytes > documentBytesMax) {
      throw new TooLongException(documentBytesMax);
    }
  }
}
