package io.balsa.build;

import java.lang.module.ModuleFinder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names that classes, resources, system properties and threads have in the shaded jar. */
final class Relocation {
  static final String JDK_API = "io/balsa/jdk/";
  static final String SPRING = "io/balsa/spring/";
  private static final String MACHINE = "io/balsa/machine/";
  private static final String SHEDLOCK = "io/balsa/shedlock/";
  // These packages are internal, but the Spring classes use them, and they are not rewritten.
  private static final String GAUGES = "io/balsa/gauges/";
  private static final String NAMES = "io/balsa/names/";
  private static final String THREADS = "io/balsa/threads/";
  private static final String BALSA = "io/balsa/";
  private static final String SHADED = "io/balsa/shaded/";
  // The types that the JDK API shares with the Vert.x API.
  private static final Pattern CLIENT_API =
      Pattern.compile(
          "io/balsa/client/((Balsa|Refused|OutcomeUnknown)Exception|ErrorKinds"
              + "|Value(Change|Entry)(\\$\\w+)?)");
  // The libraries that are the application's.
  private static final List<String> SHARED =
      List.of(
          "org/slf4j/",
          "org/springframework/",
          "io/micrometer/",
          "com/hazelcast/",
          "net/javacrumbs/shedlock/",
          "software/amazon/");
  // The one part of Spring that is bundled: bcrypt.
  private static final String SPRING_CRYPTO = "org/springframework/security/crypto/";
  private static final Pattern JDK = Pattern.compile("(java|jdk|sun|com/sun)/.*");
  private static final Set<String> JDK_PACKAGES =
      ModuleFinder.ofSystem().findAll().stream()
          .flatMap(module -> module.descriptor().packages().stream())
          .collect(Collectors.toSet());

  /**
   * The start of a string that names a library's class or system property. Optional libraries are
   * among them, so that a bundled one never finds the application's copy.
   */
  private static final Pattern DOTTED =
      Pattern.compile(
          "(io\\.(netty|vertx)|com\\.(google|fasterxml|aayushatharva|github"
              + "|jcraft|ning|barchart)|org\\.(apache|bouncycastle|conscrypt|jboss|jose4j|jctools"
              + "|HdrHistogram)|net\\.jpountz|lzma|reactor)(\\.\\S*)?"
              + "|(vertx|vertxweb|protobuf|guava|gson|jctools)\\.\\S*");

  private static final Pattern RESOURCE =
      Pattern.compile("(/?)(META-INF/(vertx|resources|native|io\\.netty)\\b.*)");

  /** Names of threads, files and environment variables: by their start, with the prefix. */
  private static final Map<Pattern, String> OTHERS =
      Map.of(
          Pattern.compile("vert\\.x-\\S*|vertx-(blocked-thread-checker|cache|default-jul)\\S*"),
          "balsa-",
          Pattern.compile("(VERTX|VERTXWEB)(_\\w*)?"),
          "BALSA_SHADED_");

  private Relocation() {}

  /** Whether applications, or the Spring classes, compile against this class. */
  static boolean isApi(String type) {
    return type.startsWith(JDK_API)
        || type.startsWith(MACHINE)
        || type.startsWith(SHEDLOCK)
        || type.startsWith(SPRING)
        || type.startsWith(GAUGES)
        || type.startsWith(NAMES)
        || type.startsWith(THREADS)
        || CLIENT_API.matcher(type).matches();
  }

  static String packageOf(String type) {
    return type.substring(0, Math.max(0, type.lastIndexOf('/'))).replace('/', '.');
  }

  /** The new internal name of a class, also of one that is not bundled. */
  static String type(String name) {
    boolean stays =
        isApi(name)
            || (SHARED.stream().anyMatch(name::startsWith) && !name.startsWith(SPRING_CRYPTO))
            || JDK.matcher(name).matches()
            || JDK_PACKAGES.contains(packageOf(name));
    return stays ? name : resource(name);
  }

  /** As {@link #type}, for a name with dots. */
  static String binaryName(String name) {
    return type(name.replace('.', '/')).replace('/', '.');
  }

  /** The new path of a resource. Balsa's loggers stay below {@code io.balsa}. */
  static String resource(String path) {
    return SHADED + (path.startsWith(BALSA) ? path.substring(BALSA.length()) : path);
  }

  /** The new value of a string constant, which may be the first part of a concatenation. */
  static String text(String text) {
    if (DOTTED.matcher(text).matches()) {
      return SHADED.replace('/', '.') + text;
    }
    Matcher resource = RESOURCE.matcher(text);
    if (resource.matches()) {
      return resource.group(1) + resource(resource.group(2));
    }
    return OTHERS.entrySet().stream()
        .filter(other -> other.getKey().matcher(text).matches())
        .map(other -> other.getValue() + text)
        .findAny()
        .orElse(text);
  }
}
