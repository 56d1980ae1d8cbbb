package io.balsa.client.link.http;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.parsetools.JsonParser;
import java.util.ArrayDeque;
import java.util.Deque;

/** Parses a sequence of JSON objects. */
final class JsonDocumentParser implements DocumentParser {
  private final Deque<Document> parsed = new ArrayDeque<>();
  private final JsonParser parser = JsonParser.newParser().objectValueMode();
  private Throwable failure;

  JsonDocumentParser() {
    parser.exceptionHandler(cause -> failure = cause);
    parser.handler(
        event -> {
          if (!event.isObject()) {
            failure = new IllegalArgumentException("expected a JSON object");
          } else {
            parsed.add(new Document(event.objectValue(), 0));
          }
        });
  }

  @Override
  public void feed(Buffer chunk) {
    if (failure == null) {
      parser.handle(chunk);
    }
  }

  @Override
  public void end() {
    parser.end();
  }

  @Override
  public Document next() {
    if (failure != null) { // Vert.x parses on after an error, so no queued document can be trusted.
      throw new IllegalArgumentException(failure.getMessage(), failure);
    }
    return parsed.poll();
  }
}
