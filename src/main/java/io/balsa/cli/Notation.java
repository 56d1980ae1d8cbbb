package io.balsa.cli;

import io.balsa.client.JsonBytes;
import io.balsa.config.BadSettingException;
import io.balsa.data.Bytes;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.HexFormat;

/** How keys and values, which are bytes, are written on the command line and in the output. */
enum Notation {
  /** UTF-8. */
  TEXT {
    @Override
    Bytes read(String text) {
      // Java puts this character in place of what is not UTF-8.
      return text.indexOf('\ufffd') < 0 ? Bytes.utf8(text) : null;
    }

    @Override
    String show(Buffer bytes) {
      return SafeText.line(Bytes.wrap(bytes.getBytes()));
    }

    @Override
    void put(JsonObject json, String name, Buffer bytes) {
      JsonBytes.put(json, name, bytes);
    }
  },
  HEX {
    @Override
    Bytes read(String text) {
      try {
        return Bytes.wrap(HexFormat.of().parseHex(text));
      } catch (IllegalArgumentException e) {
        return null;
      }
    }

    @Override
    String show(Buffer bytes) {
      return HexFormat.of().formatHex(bytes.getBytes());
    }

    @Override
    void put(JsonObject json, String name, Buffer bytes) {
      json.put(name + "Hex", show(bytes));
    }
  },
  BASE64 {
    @Override
    Bytes read(String text) {
      try {
        return Bytes.wrap(Base64.getDecoder().decode(text));
      } catch (IllegalArgumentException e) {
        return null;
      }
    }

    @Override
    String show(Buffer bytes) {
      return Base64.getEncoder().encodeToString(bytes.getBytes());
    }

    @Override
    void put(JsonObject json, String name, Buffer bytes) {
      json.put(name + "Base64", show(bytes));
    }
  };

  static final String OPTION = "--encoding";
  static final String HELP = "Encoding of KEY and VALUE: text, hex or base64. Default: text.";

  private static final int KEY_BYTES_MAX = 4_096;

  /** The notation of this name; text for null. */
  static Notation of(String name) throws BadSettingException {
    for (Notation notation : values()) {
      if (notation.name().equalsIgnoreCase(name == null ? "text" : name)) {
        return notation;
      }
    }
    throw BadSettingException.of(OPTION, name, "must be text, hex or base64");
  }

  /** The bytes that {@code text} stands for; null if it is not in this notation. */
  abstract Bytes read(String text);

  /** One line for people, without control characters. */
  abstract String show(Buffer bytes);

  /** Adds a field that holds the exact bytes, and whose name tells the notation. */
  abstract void put(JsonObject json, String name, Buffer bytes);

  /** The bytes of an argument. */
  final Buffer read(String argument, String text) throws BadSettingException {
    Bytes bytes = read(text);
    if (bytes == null) {
      throw BadSettingException.of(
          argument,
          text,
          this == TEXT ? "must be UTF-8, or written with --encoding hex" : "must be " + word());
    }
    return Buffer.buffer(bytes.toArray());
  }

  /** The bytes of an argument that names a key. */
  final Buffer readKey(String argument, String text) throws BadSettingException {
    Buffer key = read(argument, text);
    if (key.length() == 0 || key.length() > KEY_BYTES_MAX) {
      throw BadSettingException.of(argument, text, "must have 1 to " + KEY_BYTES_MAX + " bytes");
    }
    return key;
  }

  private String word() {
    return this == HEX ? "hexadecimal, two digits for each byte" : "base64";
  }
}
