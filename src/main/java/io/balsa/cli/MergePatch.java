package io.balsa.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import io.balsa.data.Checks;
import io.balsa.data.Text;
import io.balsa.data.TextEncoding;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Applies a JSON merge patch (RFC 7396). Only objects are taken apart. Every other value is copied
 * as text, so a number keeps its digits. Text that is not JSON, or exceeds a limit, causes an
 * {@code IllegalArgumentException}.
 */
final class MergePatch {
  // The default of max-request-bytes. A member may close the connection under a far larger value,
  // which would leave the outcome unknown.
  private static final int PATCH_BYTES_MAX = 1_536 << 10;
  // More than any typed value has, and few enough for the stack.
  private static final int DEPTH_MAX = 256;
  private static final int SHOWN_CHARACTERS_MAX = 40;
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
          .build();

  private sealed interface Node {}

  private record Fields(Map<String, Node> byName) implements Node {}

  private record Literal(String json) implements Node {}

  private final Node patch;

  /** Refuses a patch that is no object, with which the RFC would replace the whole document. */
  MergePatch(Buffer json) {
    Checks.argument(
        json.length() <= PATCH_BYTES_MAX,
        "a patch may have at most %d bytes, but has %d",
        PATCH_BYTES_MAX,
        json.length());
    patch = parse(json);
    if (patch instanceof Literal(String other)) {
      throw new IllegalArgumentException(
          "a patch must be a JSON object of the fields to change, but is "
              + SafeText.line(other, SHOWN_CHARACTERS_MAX));
    }
  }

  /** Returns the patched document. The target is null if there is no document yet. */
  Buffer applyTo(Buffer target) {
    return Buffer.buffer(print(merge(target == null ? null : parse(target), patch)));
  }

  /** Returns null if the patch removes the field. */
  private static Node mergeField(Node target, Node patch) {
    return patch.equals(new Literal("null")) ? null : merge(target, patch);
  }

  private static Node merge(Node target, Node patch) {
    if (!(patch instanceof Fields(Map<String, Node> changes))) {
      return patch;
    }
    Map<String, Node> fields = target instanceof Fields old ? old.byName() : new LinkedHashMap<>();
    changes.forEach((name, change) -> fields.compute(name, (_, old) -> mergeField(old, change)));
    return new Fields(fields);
  }

  private static String print(Node node) {
    return switch (node) {
      case Literal(String json) -> json;
      case Fields(Map<String, Node> fields) ->
          fields.entrySet().stream()
              .map(field -> Json.encodeToBuffer(field.getKey()) + ":" + print(field.getValue()))
              .collect(Collectors.joining(",", "{", "}"));
    };
  }

  private static Node parse(Buffer document) {
    String text = TextEncoding.decode(document.getBytes());
    try (JsonParser parser = FACTORY.createParser(text)) {
      Checks.argument(parser.nextToken() != null, "must be JSON, but is empty");
      Node node = read(parser, text);
      if (parser.nextToken() != null) {
        throw new JsonParseException(parser, "text after the end of the value");
      }
      return node;
    } catch (IOException e) {
      String problem =
          e instanceof JsonParseException bad
              ? Text.format(
                  "is malformed at line %d, column %d",
                  bad.getLocation().getLineNr(), bad.getLocation().getColumnNr())
              : "has more than " + DEPTH_MAX + " levels, or too long a name or number";
      throw new IllegalArgumentException("must be JSON, but " + problem, e);
    }
  }

  private static Node read(JsonParser parser, String text) throws IOException {
    if (parser.currentToken() == JsonToken.START_OBJECT) {
      Map<String, Node> fields = new LinkedHashMap<>();
      for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
        parser.nextToken();
        fields.put(name, read(parser, text));
      }
      return new Fields(fields);
    }
    int start = (int) parser.currentTokenLocation().getCharOffset();
    parser.skipChildren().finishToken();
    return new Literal(
        text.substring(start, (int) parser.currentLocation().getCharOffset()).strip());
  }
}
