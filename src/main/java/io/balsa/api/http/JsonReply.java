package io.balsa.api.http;

import io.balsa.engine.request.Reply;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.JsonWriter;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * A JSON answer that may be long, such as a list of leases: it is made in parts, no faster than the
 * client takes them. Meanwhile the reply that it is made of counts among the unread answers.
 */
final class JsonReply {
  private static final int PART_BYTES = 32 << 10;
  private static final int HELD_PARTS = 3; // One at the socket, and the buffer of the next.
  private static final int OK = 200;

  private final Exchange exchange;
  private final Iterator<Consumer<JsonWriter>> parts;
  private final JsonText json = new JsonText();
  private long unbookedBytes;

  private JsonReply(Exchange exchange, Reply reply, List<Consumer<JsonWriter>> parts) {
    this.unbookedBytes = reply.heapBytes() + HELD_PARTS * PART_BYTES;
    this.exchange = exchange;
    this.parts = parts.iterator();
  }

  /** Answers with one document, of which each of {@code parts} writes a piece. */
  static void send(Exchange exchange, Reply reply, List<Consumer<JsonWriter>> parts) {
    new JsonReply(exchange, reply, parts).write();
  }

  private void write() {
    if (!exchange.isOpen()) {
      exchange.settle(OK);
      return;
    }
    while (parts.hasNext() && json.size() < PART_BYTES) {
      parts.next().accept(json);
    }
    if (parts.hasNext() || exchange.response().headWritten()) {
      if (unbookedBytes > 0) {
        exchange.holdAnswer(unbookedBytes);
        unbookedBytes = 0;
      }
      exchange.sendPart(json.take()).onComplete(sent -> proceed(sent.succeeded()));
    } else {
      exchange.reply(OK, json);
    }
  }

  private void proceed(boolean isSent) {
    if (!isSent) {
      exchange.breakOff();
    } else if (parts.hasNext()) { // In another turn: a write may complete at once.
      exchange.loop().vertx().runOnContext(none -> exchange.run(this::write));
    } else {
      exchange.replyEnd();
    }
  }
}
