package io.balsa.clustering;

import io.balsa.client.RefusedException;
import io.balsa.client.core.ClientErrors;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.EncodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeSet;

/**
 * Keys and values of maps as bytes: a tag, a colon and the content, as in {@code int:42}.
 *
 * <ul>
 *   <li>{@code string}, {@code boolean}, {@code byte}, {@code short}, {@code int}, {@code long},
 *       {@code float}, {@code double}: text; {@code char}: its number
 *   <li>{@code object}, {@code array}: JSON
 *   <li>{@code buffer}, {@code bytes}: the bytes
 *   <li>{@code cluster}: the name of a {@link ClusterSerializable} class, a colon and its bytes
 *   <li>{@code java}: a stream of Java serialization
 * </ul>
 *
 * <p>Only the last two name classes, and only those of the {@link AllowList}. All failures are
 * {@link RefusedException}s, except what the application's code throws while it writes.
 */
record ValueCodec(AllowList allowed, ClassLoader loader) {
  private static final Map<Class<?>, String> TAGS_OF_BOXES =
      Map.of(
          Boolean.class, "boolean",
          Byte.class, "byte",
          Short.class, "short",
          Integer.class, "int",
          Long.class, "long",
          Float.class, "float",
          Double.class, "double");
  private static final Map<String, Boolean> BOOLEANS = Map.of("true", true, "false", false);

  /** As {@link #encode}, but equal JSON and equal numbers have the same bytes on every JVM. */
  Buffer encodeKey(Object key) {
    if (key instanceof Double number) { // Their decimal forms changed in Java 19.
      return tagged("double", Double.toHexString(number));
    }
    if (key instanceof Float number) {
      return tagged("float", Float.toHexString(number));
    }
    if (key.getClass() == JsonObject.class || key.getClass() == JsonArray.class) {
      String tag = key instanceof JsonObject ? "object" : "array";
      return tagged(tag, Json.encodeToBuffer(sorted(decode(encode(key)))));
    }
    return encode(key);
  }

  private static Object sorted(Object json) {
    if (json instanceof JsonObject object) {
      JsonObject sorted = new JsonObject();
      new TreeSet<>(object.fieldNames())
          .forEach(name -> sorted.put(name, sorted(object.getValue(name))));
      return sorted;
    }
    return json instanceof JsonArray array
        ? new JsonArray(array.stream().map(ValueCodec::sorted).toList())
        : json;
  }

  Buffer encode(Object value) {
    Class<?> type = value.getClass();
    if (TAGS_OF_BOXES.containsKey(type)) {
      return tagged(TAGS_OF_BOXES.get(type), value.toString());
    }
    // UTF-8 cannot hold half a surrogate pair; Java serialization can.
    if (value instanceof String text && StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      return tagged("string", text);
    }
    if (value instanceof Character character) {
      return tagged("char", Integer.toString(character));
    }
    if (value instanceof Buffer buffer) {
      return tagged("buffer", buffer);
    }
    if (value instanceof byte[] bytes) {
      return tagged("bytes", Buffer.buffer(bytes));
    }
    if (type == JsonObject.class || type == JsonArray.class) {
      return encodeJson(value);
    }
    Buffer bytes = encodeClass(value);
    decode(bytes); // Refuses the writer what its readers would be refused.
    return bytes;
  }

  private static Buffer encodeClass(Object value) {
    if (value instanceof ClusterSerializable serializable) {
      Buffer content = Buffer.buffer();
      serializable.writeToBuffer(content);
      return tagged("cluster:" + value.getClass().getName(), content);
    }
    return tagged("java", Buffer.buffer(JavaSerialization.write(value)));
  }

  private static Buffer encodeJson(Object json) {
    try {
      return json instanceof JsonObject object
          ? tagged("object", object.toBuffer())
          : tagged("array", ((JsonArray) json).toBuffer());
    } catch (EncodeException e) {
      throw ClientErrors.invalid(e.getMessage());
    }
  }

  private static Buffer tagged(String tag, String content) {
    return Buffer.buffer(tag + ":" + content);
  }

  private static Buffer tagged(String tag, Buffer content) {
    return Buffer.buffer(tag + ":").appendBuffer(content);
  }

  Object decode(Buffer bytes) {
    try {
      Tagged value = Tagged.of(bytes);
      Object decoded = decode(value.tag(), value.content());
      if (decoded == null) {
        throw ClusterErrors.badValue("it is null");
      }
      return decoded;
    } catch (RefusedException e) {
      throw e;
    } catch (IOException
        | ReflectiveOperationException
        | RuntimeException
        | LinkageError
        | InternalError // How Map.of refuses corrupt bytes.
        | StackOverflowError e) {
      throw e.getCause() instanceof RefusedException wrapped
          ? wrapped
          : ClusterErrors.badValue(e.toString());
    }
  }

  private Object decode(String tag, Buffer content)
      throws IOException, ReflectiveOperationException {
    return switch (tag) {
      case "string" -> content.toString();
      case "boolean" -> BOOLEANS.get(content.toString());
      case "byte" -> Byte.valueOf(content.toString());
      case "short" -> Short.valueOf(content.toString());
      case "int" -> Integer.valueOf(content.toString());
      case "long" -> Long.valueOf(content.toString());
      case "float" -> Float.valueOf(content.toString());
      case "double" -> Double.valueOf(content.toString());
      case "char" -> Character.valueOf((char) Integer.parseInt(content.toString()));
      case "buffer" -> content;
      case "bytes" -> content.getBytes();
      case "object" -> new JsonObject(content);
      case "array" -> new JsonArray(content);
      case "cluster" -> decodeClass(Tagged.of(content));
      case "java" -> new JavaSerialization(allowed, loader).read(content.getBytes());
      default -> throw ClusterErrors.badValue("it has no known tag");
    };
  }

  private Object decodeClass(Tagged value) throws ReflectiveOperationException {
    return new ClusterSerialization(allowed, loader).read(value.tag(), value.content());
  }

  private record Tagged(String tag, Buffer content) {
    static Tagged of(Buffer bytes) {
      for (int at = 0; at < bytes.length(); at++) {
        if (bytes.getByte(at) == ':') {
          return new Tagged(bytes.getString(0, at), bytes.getBuffer(at + 1, bytes.length()));
        }
      }
      throw ClusterErrors.badValue("it has no known tag");
    }
  }
}
