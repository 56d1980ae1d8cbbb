package io.balsa.protocol;

import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** The two encodings of a document in an HTTP body. */
public enum DocumentFormat {
  /** JSON text, in which bytes that are not UTF-8 need base64. */
  JSON("application/json", "application/x-ndjson"),
  /** The encoding of {@link BinaryJson}. */
  BINARY(BinaryJson.MEDIA_TYPE, BinaryJson.MEDIA_TYPE);

  private final String mediaType;
  private final String sequenceType;

  DocumentFormat(String mediaType, String sequenceType) {
    this.mediaType = mediaType;
    this.sequenceType = sequenceType;
  }

  /** Returns the media type of a body with one document. */
  public String mediaType() {
    return mediaType;
  }

  /** Returns the media type of a body with any number of documents, such as a batch. */
  public String sequenceType() {
    return sequenceType;
  }

  public DocumentWriter newWriter() {
    return this == JSON ? new JsonText() : new BinaryJsonWriter();
  }

  /** Encodes one document, in pieces that must not be modified. */
  public List<ByteBuffer> encode(Consumer<? super DocumentWriter> document) {
    DocumentWriter writer = newWriter();
    document.accept(writer);
    return writer.takePieces();
  }

  /** Encodes a document as {@link JsonField#write} takes it. */
  public List<ByteBuffer> encode(JsonObject document) {
    return encode(json -> JsonField.write(json, document));
  }

  /** Returns the number of bytes in the pieces of an encoded document. */
  public static int length(List<ByteBuffer> pieces) {
    int bytes = 0;
    for (ByteBuffer piece : pieces) {
      bytes += piece.remaining();
    }
    return bytes;
  }
}
