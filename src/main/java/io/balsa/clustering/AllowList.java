package io.balsa.clustering;

import io.balsa.client.RefusedException;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The classes that may be read from maps, by name. It is asked before a class is loaded. */
record AllowList(List<String> patterns) {
  private static final Pattern FORM =
      Pattern.compile("\\p{javaJavaIdentifierStart}[\\p{javaJavaIdentifierPart}.]*\\*?");

  // Values and containers of the JDK. Their content is checked too.
  private static final Pattern BUILT_IN =
      Pattern.compile(
          "java\\.lang\\.(String|Boolean|Character|Number|Byte|Short|Integer|Long|Float|Double|Enum|Object)"
              + "|java\\.math\\.Big(Integer|Decimal)"
              + "|java\\.time\\.(Ser|DayOfWeek|Month|MonthDay|Year(Month)?|Instant|Duration|Period"
              + "|Local(Date|Time|DateTime)|Offset(Time|DateTime)|ZonedDateTime|Zone(Id|Offset))"
              + "|java\\.util\\.(ArrayDeque|EnumMap|EnumSet\\$SerializationProxy)"
              + "|java\\.util\\.concurrent\\.(CopyOnWriteArrayList|ConcurrentHashMap(\\$Segment)?)"
              // The serialized form of a ConcurrentHashMap has locks that are never used.
              + "|java\\.util\\.concurrent\\.locks\\.(ReentrantLock(\\$(Nonfair)?Sync)?"
              + "|Abstract(Queued|Ownable)Synchronizer)"
              + "|java\\.util\\.(UUID|Date|CollSer|ArrayList|LinkedList|(Linked)?Hash(Map|Set)|Tree(Map|Set))"
              + "|java\\.util\\.(Arrays\\$ArrayList|Collections\\$(Empty|Singleton|Unmodifiable)"
              + "(Collection|List|RandomAccessList|Set|Map))");
  // A web session, and what Vert.x itself puts into one.
  private static final Set<String> OF_SESSIONS =
      Set.of(
          "io.vertx.ext.web.sstore.impl.SharedDataSessionImpl",
          "io.vertx.ext.web.handler.impl.UserHolder",
          "io.vertx.ext.auth.impl.UserImpl",
          "io.vertx.core.buffer.impl.BufferImpl",
          "io.vertx.core.json.JsonObject",
          "io.vertx.core.json.JsonArray");
  private static final Pattern OBJECT_ARRAY = Pattern.compile("^\\[+L(.*);$");
  private static final Pattern PRIMITIVE_ARRAY = Pattern.compile("\\[+[ZBCSIJFD]");

  /**
   * Checks the form of a pattern.
   *
   * @throws IllegalArgumentException naming it
   */
  static void check(String pattern) {
    if (!FORM.matcher(pattern).matches()) {
      throw new IllegalArgumentException(
          "allowClasses: found '"
              + pattern
              + "', expected a class name, or the beginning of one and '*'");
    }
  }

  /**
   * Checks a binary name; that of an array counts as that of its elements.
   *
   * @throws RefusedException if the class is not allowed
   */
  void require(String name) {
    String element = OBJECT_ARRAY.matcher(name).replaceFirst("$1");
    if (!PRIMITIVE_ARRAY.matcher(name).matches()
        && !BUILT_IN.matcher(element).matches()
        && !OF_SESSIONS.contains(element)
        && patterns.stream().noneMatch(pattern -> matches(pattern, element))) {
      throw ClusterErrors.classNotAllowed(element);
    }
  }

  private static boolean matches(String pattern, String name) {
    return pattern.endsWith("*")
        ? name.regionMatches(0, pattern, 0, pattern.length() - 1)
        : name.equals(pattern);
  }
}
