package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.ProtoReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds documents from the tokens of {@link BinaryJson}, as maps, lists, strings, longs, booleans
 * and byte strings. It takes one token at a time, so a client can read a body while it arrives.
 */
public final class BinaryJsonReader {
  /** An open object or array. The component that does not apply is null. */
  private record Open(Map<String, Object> fields, List<Object> elements) {}

  private final Deque<Open> open = new ArrayDeque<>(); // The innermost comes first.
  private String name; // The name of the next value; null if there is none yet.
  private long values;

  /**
   * Reads all documents of a request's body.
   *
   * @param valuesMax the most values in all documents together
   * @throws ProblemException if the body is malformed, or has too many values
   */
  static List<Map<String, Object>> readAll(Bytes body, int valuesMax) {
    BinaryJsonReader reader = new BinaryJsonReader();
    ProtoReader<Bytes> tokens = ProtoReader.of(body);
    List<Map<String, Object>> documents = new ArrayList<>();
    try {
      while (tokens.next()) {
        Map<String, Object> document = reader.take(tokens);
        if (reader.values > valuesMax) {
          throw tokens.malformed("more than " + valuesMax + " values, the last one");
        }
        if (document != null) {
          documents.add(document);
        }
      }
      tokens.check(!reader.isWithinDocument(), "the body ends within a document");
    } catch (MalformedException e) {
      throw ProblemException.invalid("body: malformed binary JSON: " + e.getMessage());
    }
    return documents;
  }

  private boolean isWithinDocument() {
    return !open.isEmpty();
  }

  /** Takes the reader's current field. Returns the document that it completes, or else null. */
  public Map<String, Object> take(ProtoReader<?> token) throws MalformedException {
    switch (token.field()) {
      case BinaryJson.ITEM -> {
        ItemJson.put(openObject(token), ItemProto.read(token.message()));
        values += ItemJson.FIELDS_MAX;
      }
      case BinaryJson.NAME -> {
        Map<String, Object> fields = openObject(token);
        name = token.text();
        if (fields.containsKey(name)) {
          throw token.malformed("the field " + Problem.quote(name) + " stands twice");
        }
      }
      case BinaryJson.OBJECT -> begin(token, new Open(new LinkedHashMap<>(), null));
      case BinaryJson.ARRAY -> begin(token, new Open(null, new ArrayList<>()));
      case BinaryJson.END -> {
        token.check(isWithinDocument() && name == null, "an end is out of place");
        Open closed = open.pop();
        return isWithinDocument() ? null : closed.fields();
      }
      case BinaryJson.TEXT -> add(token, token.text());
      case BinaryJson.DATA -> add(token, token.bytes());
      case BinaryJson.NUMBER -> add(token, token.number());
      case BinaryJson.FLAG -> add(token, token.number() != 0);
      case BinaryJson.NULL -> add(token, null);
      default -> {}
    }
    return null;
  }

  private Map<String, Object> openObject(ProtoReader<?> token) throws MalformedException {
    token.check(
        isWithinDocument() && open.element().fields() != null && name == null,
        "a field is out of place");
    return open.element().fields();
  }

  private void begin(ProtoReader<?> token, Open inner) throws MalformedException {
    token.check(open.size() < StrictJson.DEPTH_MAX, "the document is nested too deep");
    if (inner.fields() == null) {
      add(token, inner.elements());
    } else if (isWithinDocument()) {
      add(token, inner.fields());
    } else {
      values++;
    }
    open.push(inner);
  }

  private void add(ProtoReader<?> token, Object value) throws MalformedException {
    token.check(isWithinDocument(), "a document is not an object");
    values++;
    if (open.element().fields() == null) {
      open.element().elements().add(value);
    } else {
      token.check(name != null, "a value has no name");
      open.element().fields().put(name, value);
      name = null;
    }
  }
}
