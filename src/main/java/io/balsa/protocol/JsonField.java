package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Optional;

/**
 * Bytes as a field of a JSON object: text where they are UTF-8, else base64 (RFC 4648 §4) in a
 * field of that name with {@code Base64} behind it. In a document that stays in this process they
 * may be a {@link Buffer}.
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
    Optional<String> text = value.asUtf8();
    if (text.isPresent()) {
      json.put(name, text.get());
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
              } else {
                encoded.put(name, value);
              }
            });
    return encoded;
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
    if (json.getMap().get(name) instanceof Buffer bytes) { // getValue would encode it.
      return Optional.of(bytes);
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
