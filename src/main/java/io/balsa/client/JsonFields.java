package io.balsa.client;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;

/** Fields that several data objects have. */
final class JsonFields {
  private static final String CONSISTENCY = "consistency";

  private JsonFields() {}

  /** Linearizable where the field is missing. */
  static Consistency consistency(JsonObject json) {
    String text = json.getString(CONSISTENCY, "linearizable");
    for (Consistency each : Consistency.values()) {
      if (text.equals(name(each))) {
        return each;
      }
    }
    throw new IllegalArgumentException(
        "consistency: found '" + text + "', expected linearizable or serializable");
  }

  static void putConsistency(JsonObject json, Consistency consistency) {
    if (consistency != Consistency.LINEARIZABLE) {
      json.put(CONSISTENCY, name(consistency));
    }
  }

  private static String name(Consistency consistency) {
    return consistency.name().toLowerCase(Locale.ROOT);
  }

  /** An array of texts. */
  static List<String> texts(JsonObject json, String name) {
    return json.getJsonArray(name).stream().map(String.class::cast).toList();
  }
}
