package io.balsa.kit;

import io.vertx.core.json.JsonObject;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;

/** The server-sent events of one watch. It reads only when asked, and only whole events count. */
public final class EventStream implements Closeable {
  /** The head of the response. */
  public final RawHttp.Answer head;

  private final RawHttp client;
  private final StringBuilder unread = new StringBuilder(); // One character for each byte.

  /** One event. Its data is parsed on demand, so that a reader keeps up with large values. */
  public record Event(String raw) {
    /** Null if it has none. */
    public String id() {
      return field("id: ");
    }

    /** The field {@code event}. */
    public String type() {
      return field("event: ");
    }

    /** The field {@code data}. */
    public JsonObject data() {
      return new JsonObject(field("data: "));
    }

    private String field(String name) {
      for (int at = 0; at < raw.length(); at = raw.indexOf('\n', at) + 1) {
        if (raw.startsWith(name, at)) {
          return raw.substring(at + name.length(), raw.indexOf('\n', at));
        }
      }
      return null;
    }
  }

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
    return new Event(new String(bytes, StandardCharsets.UTF_8));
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
