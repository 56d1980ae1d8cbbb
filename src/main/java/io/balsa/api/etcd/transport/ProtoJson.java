package io.balsa.api.etcd.transport;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.balsa.data.ProtoWriter;
import io.balsa.protocol.Problem;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Protobuf messages as JSON, in the form of etcd's gateway: fields have the names of {@code
 * rpc.proto}, numbers of 64 bits are strings, bytes are base64, and fields with the default value
 * are left out.
 */
final class ProtoJson {
  private static final byte[] NO_FIELDS = new byte[0];
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
  // The text quotes the request. A repeated group would take a frame of the stack for each dot in
  // it, and a start after each dot would take quadratic time.
  private static final Pattern CLASS_NAME =
      Pattern.compile("(?<![\\w.])[a-z][a-z0-9.]*+(?<=\\.)[A-Z]\\w*+: ");
  // Gson ends its messages with a link to its guide for Java programmers.
  private static final Pattern GUIDE = Pattern.compile("\nSee https://\\S++$");

  private ProtoJson() {}

  /**
   * Reads a message. An empty text, or null, is a message without fields.
   *
   * @param kind any message of the expected type
   */
  static byte[] read(Message kind, String json) throws InvalidProtocolBufferException {
    if (json.isBlank() || json.strip().equals("null")) {
      return NO_FIELDS;
    }
    try {
      return parse(kind, json);
    } catch (InvalidProtocolBufferException e) {
      try {
        JsonObject message = new JsonObject(json);
        return parse(kind, withoutLineBreaks(kind.getDescriptorForType(), message).encode());
      } catch (DecodeException malformed) {
        throw new InvalidProtocolBufferException(withoutJavaDetails(e.getMessage()));
      }
    }
  }

  /** Writes a message of our own. */
  static String write(Message kind, ProtoWriter message) {
    try {
      return PRINTER.print(kind.newBuilderForType().mergeFrom(message.toArray()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("an answer of our own cannot be read", e);
    }
  }

  private static byte[] parse(Message kind, String json) throws InvalidProtocolBufferException {
    Message.Builder builder = kind.newBuilderForType();
    PARSER.merge(json, builder);
    return builder.build().toByteArray();
  }

  private static String withoutJavaDetails(String message) {
    return CLASS_NAME.matcher(GUIDE.matcher(message).replaceFirst("")).replaceAll("");
  }

  /**
   * Removes line breaks from base64. Encoders for mail insert them (Ruby's {@code encode64},
   * Python's {@code encodebytes}). Go ignores them, protobuf's parser for Java does not.
   *
   * @throws InvalidProtocolBufferException if a field of bytes is not base64
   */
  private static JsonObject withoutLineBreaks(Descriptor kind, JsonObject message)
      throws InvalidProtocolBufferException {
    JsonObject joined = new JsonObject();
    for (Map.Entry<String, Object> entry : message) {
      FieldDescriptor field = field(kind, entry.getKey());
      joined.put(entry.getKey(), field == null ? entry.getValue() : join(field, entry.getValue()));
    }
    return joined;
  }

  private static Object join(FieldDescriptor field, Object json)
      throws InvalidProtocolBufferException {
    if (json instanceof JsonArray values) {
      JsonArray joined = new JsonArray();
      for (Object value : values) {
        joined.add(join(field, value));
      }
      return joined;
    }
    if (json instanceof JsonObject message
        && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      return withoutLineBreaks(field.getMessageType(), message);
    }
    return json == null || field.getJavaType() != FieldDescriptor.JavaType.BYTE_STRING
        ? json
        : join(field.getName(), json.toString());
  }

  private static String join(String field, String base64) throws InvalidProtocolBufferException {
    String joined = base64.replace("\r", "").replace("\n", "");
    try {
      Base64.getDecoder().decode(joined.replace('-', '+').replace('_', '/'));
    } catch (IllegalArgumentException e) {
      throw new InvalidProtocolBufferException(
          field + ": found " + Problem.quote(base64) + ", expected base64");
    }
    return joined;
  }

  /** Finds a field by either of its names in JSON. */
  private static FieldDescriptor field(Descriptor kind, String name) {
    return kind.getFields().stream()
        .filter(field -> field.getName().equals(name) || field.getJsonName().equals(name))
        .findFirst()
        .orElse(null);
  }
}
