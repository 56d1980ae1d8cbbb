package io.balsa.kit;

import io.vertx.core.json.JsonObject;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** The server-sent events of one watch. It reads only when asked, and only whole events count. */
public final class EventStream implements Closeable {
  /** The head of the response. */
  public final RawHttp.Answer head;

  private final RawHttp client;
  private final StringBuilder unread = new StringBuilder(); // One character for each byte.

  /**
   * One event.
   *
   * @param id null if it has none
   */
  public record Event(String id, String type, JsonObject data, String raw) {}

  /** Opens a watch on this connection, which it then owns. */
  public EventStream(RawHttp client, String target, String... headers) {
    this.client = client;
    client.write("GET", target, null, headers);
    head = client.read(true);
  }

  /** The next event; null at the end of the stream. */
  public Event next() {
    int end = unread.indexOf("\n\n");
    while (end < 0) {
      byte[] chunk = client.readChunk();
      if (chunk.length == 0) {
        return null;
      }
      unread.append(new String(chunk, StandardCharsets.ISO_8859_1));
      end = unread.indexOf("\n\n", unread.length() - chunk.length - 1);
    }
    byte[] bytes = unread.substring(0, end + 2).getBytes(StandardCharsets.ISO_8859_1);
    unread.delete(0, end + 2);
    String raw = new String(bytes, StandardCharsets.UTF_8);
    Map<String, String> fields = new HashMap<>();
    for (String line : raw.split("\n")) {
      String[] field = line.split(": ", 2);
      fields.put(field[0], field[1]);
    }
    return new Event(
        fields.get("id"), fields.get("event"), new JsonObject(fields.get("data")), raw);
  }

  /** The next event that is not a progress report. */
  public Event nextChange() {
    Event event = next();
    while (event != null && event.type().equals("progress")) {
      event = next();
    }
    return event;
  }

  @Override
  public void close() {
    client.close();
  }
}
