package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Bytes as a field of a JSON object: text where they are UTF-8, else base64 (RFC 4648 §4) in a
 * field of that name with {@code Base64} behind it. In a document that is not encoded yet, or has
 * arrived in {@link BinaryJson}, they may be a {@link Buffer}. There, a {@code byte[]} stands for
 * bytes that JSON must carry as base64 even if they are UTF-8, such as a machine's command.
 */
public final class JsonField {
  public static final String BASE64 = "Base64";

  private JsonField() {}

  /** The name of the bytes that stand in a field of this name. */
  public static String name(String field) {
    return field.endsWith(BASE64) ? field.substring(0, field.length() - BASE64.length()) : field;
  }

  /** Adds {@code value} under {@code name}. */
  public static void put(JsonObject json, String name, Bytes value) {
    if (JsonText.isText(value)) {
      ByteBuffer utf8 = value.unsafeBuffer();
      json.put(
          name,
          new String(utf8.array(), utf8.position(), utf8.remaining(), StandardCharsets.UTF_8));
    } else {
      json.put(name + BASE64, base64(value));
    }
  }

  /** A document of which nothing but text leaves the process. */
  public static JsonObject encoded(JsonObject document) {
    JsonObject encoded = new JsonObject();
    document
        .getMap()
        .forEach(
            (name, value) -> {
              if (value instanceof Buffer bytes) {
                put(encoded, name, Bytes.wrap(bytes.getBytes()));
              } else if (value instanceof byte[] bytes) {
                encoded.put(name + BASE64, base64(Bytes.wrap(bytes)));
              } else {
                encoded.put(name, encodedElement(value));
              }
            });
    return encoded;
  }

  private static Object encodedElement(Object value) {
    if (value instanceof JsonArray array) {
      JsonArray encoded = new JsonArray();
      array.forEach(each -> encoded.add(encodedElement(each)));
      return encoded;
    }
    return value instanceof JsonObject object ? encoded(object) : value;
  }

  /** Returns the buffers in a document, at any depth. */
  public static List<Buffer> buffers(JsonObject document) {
    List<Buffer> buffers = new ArrayList<>();
    addBuffers(document, buffers);
    return buffers;
  }

  private static void addBuffers(Object value, List<Buffer> buffers) {
    if (value instanceof Buffer bytes) {
      buffers.add(bytes);
    } else if (value instanceof JsonObject object) {
      object.getMap().forEach((name, field) -> addBuffers(field, buffers));
    } else if (value instanceof JsonArray array) {
      array.forEach(element -> addBuffers(element, buffers));
    }
  }

  /**
   * Writes a document that is not encoded yet. Its arrays must hold only objects.
   *
   * @throws ProblemException if a text in it is not well-formed
   */
  public static void write(JsonWriter json, JsonObject document) {
    json.object();
    writeFields(json, document);
    json.endObject();
  }

  /** Writes the fields of such a document into the open object. */
  static void writeFields(JsonWriter json, JsonObject document) {
    document.getMap().forEach((name, value) -> write(json, name, value));
  }

  private static void write(JsonWriter json, String name, Object value) {
    if (value instanceof Buffer bytes) {
      json.bytes(name, Bytes.wrap(bytes.getBytes()));
    } else if (value instanceof byte[] bytes) {
      json.base64(name, Bytes.wrap(bytes));
    } else if (value instanceof String text) {
      Fields.checkWellFormed(text, name);
      json.text(name, text);
    } else if (value instanceof JsonObject object) {
      json.object(name);
      writeFields(json, object);
      json.endObject();
    } else if (value instanceof JsonArray array) {
      json.array(name);
      array.forEach(element -> write(json, (JsonObject) element));
      json.endArray();
    } else if (value instanceof Boolean flag) {
      json.flag(name, flag);
    } else if (value == null) {
      json.absent(name);
    } else if (Fields.whole(value) != null) {
      json.number(name, Fields.whole(value));
    } else {
      json.value(name, value);
    }
  }

  static String base64(Bytes value) {
    return Base64.getEncoder().encodeToString(value.toArray());
  }

  /**
   * The bytes of {@code name}, in any form.
   *
   * @throws IllegalArgumentException if they are missing
   */
  public static Buffer get(JsonObject json, String name) {
    return find(json, name)
        .orElseThrow(
            () ->
                new IllegalArgumentException(name + ": missing, expected it or " + name + BASE64));
  }

  /** Finds the bytes of {@code name}, in any form. */
  public static Optional<Buffer> find(JsonObject json, String name) {
    Object raw = json.getMap().get(name); // getValue would encode it.
    if (raw instanceof Buffer bytes) {
      return Optional.of(bytes);
    }
    if (raw instanceof byte[] bytes) {
      return Optional.of(Buffer.buffer(bytes));
    }
    Object text = json.getValue(name);
    Object base64 = json.getValue(name + BASE64);
    if (text != null && base64 != null) {
      throw new IllegalArgumentException(
          name + " and " + name + BASE64 + ": both given, expected one of them");
    }
    if (text != null) {
      return Optional.of(Buffer.buffer(string(text, name)));
    }
    if (base64 == null) {
      return Optional.empty();
    }
    String encoded = string(base64, name + BASE64);
    try {
      return Optional.of(Buffer.buffer(Base64.getDecoder().decode(encoded)));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(name + BASE64 + ": expected base64 (RFC 4648 §4)", e);
    }
  }

  private static String string(Object value, String name) {
    if (value instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException(
        name + ": found " + value.getClass().getSimpleName() + ", expected a string");
  }
}
