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
 * of them have arrived, so that a large value is copied only once.
 */
final class BinaryDocumentParser implements DocumentParser {
  private final int documentBytesMax;
  private final BinaryJsonReader documents = new BinaryJsonReader();
  private final List<Buffer> chunks = new ArrayList<>();
  private int position; // The start of the next token, counted from the first chunk.
  private long missingBytes = 1; // No token can be complete before so many more have arrived.
  private ProtoReader<Buffer> tokens; // Reads the chunks; null if a token is incomplete.
  private long documentBytes; // The length of the current document's tokens so far.

  BinaryDocumentParser(int documentBytesMax) {
    this.documentBytesMax = documentBytesMax;
  }

  @Override
  public void feed(Buffer chunk) {
    chunks.add(chunk);
    missingBytes -= chunk.length();
    tokens = null;
  }

  @Override
  public Document next() {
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
