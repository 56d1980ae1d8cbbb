package io.balsa.api.http;

import io.balsa.mvcc.command.Change;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.port.EncodedEvents;
import io.balsa.protocol.BinaryJson;
import io.balsa.protocol.BinaryJsonWriter;
import io.balsa.protocol.DocumentFormat;
import io.balsa.protocol.DocumentWriter;
import io.balsa.protocol.ItemJson;
import io.balsa.protocol.JsonText;
import io.balsa.protocol.JsonWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Encodes the events of a watch. It keeps nothing between the parts of an event, because the memory
 * budget does not cover a buffer for each watch.
 */
enum EventEncoding implements EncodedEvents.Form {
  /** Server-sent events, whose data is JSON. */
  TEXT("text/event-stream") {
    @Override
    byte[] event(String type, long id, Consumer<JsonWriter> fields) {
      JsonText text = new JsonText();
      text.raw(idLine(id) + "event: " + type + "\ndata: ");
      text.object();
      fields.accept(text);
      text.endObject();
      text.raw("\n\n");
      return take(text);
    }

    @Override
    byte[] changes(WatchEvent.Changes changes, boolean isFirst, boolean isLast) {
      // Some clients take an ID at once, so the ID of an event that may be cut short comes last.
      String id = idLine(changes.revision());
      JsonText text = new JsonText();
      if (isFirst) {
        text.raw((isLast ? id : "") + "event: change\ndata: ");
        text.raw("{\"revision\":" + changes.revision() + ",\"changes\":[");
      }
      boolean needsComma = !isFirst;
      for (Change change : changes.changes()) {
        text.raw(needsComma ? "," : "");
        ItemJson.write(text, change);
        needsComma = true;
      }
      if (isLast) {
        text.raw("]}\n" + (isFirst ? "" : id) + "\n");
      }
      return take(text);
    }
  },

  /** A document in {@link BinaryJson} for each event, with its type in the field {@code event}. */
  BINARY(BinaryJson.MEDIA_TYPE) {
    @Override
    byte[] event(String type, long id, Consumer<JsonWriter> fields) {
      BinaryJsonWriter binary = new BinaryJsonWriter();
      binary.object();
      binary.text(BinaryJson.EVENT_FIELD, type);
      fields.accept(binary);
      binary.endObject();
      return take(binary);
    }

    @Override
    byte[] changes(WatchEvent.Changes changes, boolean isFirst, boolean isLast) {
      BinaryJsonWriter binary = new BinaryJsonWriter();
      if (isFirst) {
        binary.object();
        binary.text(BinaryJson.EVENT_FIELD, "change");
        binary.number("revision", changes.revision());
        binary.array("changes");
      }
      changes.changes().forEach(change -> ItemJson.write(binary, change));
      if (isLast) {
        binary.endArray();
        binary.endObject();
      }
      return take(binary);
    }
  };

  /** Stands for the ID of an event after which a client must not resume. */
  static final long NO_ID = -1;

  private final String mediaType;

  EventEncoding(String mediaType) {
    this.mediaType = mediaType;
  }

  static EventEncoding of(DocumentFormat format) {
    return format == DocumentFormat.JSON ? TEXT : BINARY;
  }

  String mediaType() {
    return mediaType;
  }

  /** Encodes an event that has no changes. */
  abstract byte[] event(String type, long id, Consumer<JsonWriter> fields);

  /** Encodes the part of a revision's event that has these changes. */
  abstract byte[] changes(WatchEvent.Changes changes, boolean isFirst, boolean isLast);

  @Override
  public byte[] apply(WatchEvent.Changed changed) {
    return changes(changed, true, true);
  }

  private static String idLine(long id) {
    return id == NO_ID ? "" : "id: " + id + "\n";
  }

  private static byte[] take(DocumentWriter writer) {
    List<ByteBuffer> pieces = writer.takePieces();
    ByteBuffer all = ByteBuffer.allocate(DocumentFormat.length(pieces));
    pieces.forEach(all::put);
    return all.array();
  }
}
