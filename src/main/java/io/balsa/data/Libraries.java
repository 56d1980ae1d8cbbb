package io.balsa.data;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Checks that Balsa can run on the Vert.x and Netty that an application has chosen. Each entry
 * point calls this first, from a class that links with any version of them.
 *
 * <p>The presence of a class or field decides, not a version number. The files with the numbers may
 * be lost in a merged jar, and in {@code balsa-shaded} they may be the application's. They are read
 * only to word a refusal, and to warn of an untested Vert.x.
 */
public final class Libraries {
  private static final String SHADED = "io.balsa:balsa-shaded, which brings its own libraries";

  private static final int TESTED_VERTX_MAJOR = 5;
  private static final int TESTED_VERTX_MINOR = 2;
  private static final String TESTED_VERTX =
      "Vert.x " + TESTED_VERTX_MAJOR + "." + TESTED_VERTX_MINOR;
  private static final Pattern MAJOR_AND_MINOR = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})");
  private static final String NETTY_WITH_QUERY = "Netty 4.2.16";
  private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

  // Both are relocated in balsa-shaded.
  private static final String NETTY_JFR = "io.netty.jfr.enabled";
  private static final String NO_DNS_RESOLVER = "vertx.disableDnsResolver";

  private static final Use VERTX = new Use("io.vertx.core", "io.vertx.core.Vertx");
  private static final Use SLF4J = new Use("org.slf4j", "org.slf4j.Logger");
  private static final Use JACKSON =
      new Use("com.fasterxml.jackson.core", "com.fasterxml.jackson.core.JsonFactory");
  private static final List<Use> OF_CLIENT =
      List.of(
          VERTX,
          SLF4J,
          JACKSON,
          new Use("io.vertx.core", "io.vertx.core.impl.future.FutureImpl"),
          new Use("io.vertx.core", "io.vertx.core.impl.buffer.VertxByteBufAllocator"),
          new Use("io.vertx.core", "io.vertx.core.http.impl.HttpClientBuilderInternal"),
          new Use("io.vertx.core", "io.vertx.core.net.impl.ConnectionBase"));
  private static final List<Use> ONLY_OF_MEMBER =
      List.of(
          new Use("com.google.gson", "com.google.gson.Gson"),
          new Use("io.vertx.web", "io.vertx.ext.web.Router"),
          new Use("io.vertx.grpc.server", "io.vertx.grpc.server.GrpcServer"),
          new Use("io.vertx.grpc.client", "io.vertx.grpc.client.impl.GrpcClientImpl"),
          new Use("io.vertx.core", "io.vertx.core.http.impl.tcp.TcpHttpServer"),
          new Use("io.vertx.core", "io.vertx.core.eventbus.impl.MessageConsumerImpl"));
  private static final List<Use> OF_MEMBER =
      Stream.concat(OF_CLIENT.stream(), ONLY_OF_MEMBER.stream()).toList();

  /**
   * A class that stands for an explicit module, or for one of its {@code impl} packages. Balsa is
   * an automatic module: the JVM neither resolves such modules for it nor exports such packages.
   */
  private record Use(String module, String className) {}

  private Libraries() {}

  /**
   * Checks the libraries of a client.
   *
   * @throws IllegalStateException if it cannot work, with the reason and the cure
   */
  public static void checkForClient() {
    checkForEventBusClient();
    checkHttp("a Balsa client");
  }

  /**
   * Checks the libraries of a client that opens no HTTP connections.
   *
   * @throws IllegalStateException if it cannot work, with the reason and the cure
   */
  public static void checkForEventBusClient() {
    check("a Balsa client", "5.0", "io.vertx.core.Completable", OF_CLIENT);
  }

  /**
   * Checks the libraries of a member.
   *
   * @throws IllegalStateException if it cannot work, with the reason and the cure
   */
  public static void checkForMember() {
    check("a Balsa member", "5.1", "io.vertx.core.http.HttpServerConfig", OF_MEMBER);
    checkHttp("a Balsa member");
  }

  /** {@code newClass} came with the Vert.x of {@code version}. */
  private static void check(String who, String version, String newClass, List<Use> uses) {
    if (isShaded()) {
      prepareOwnNettyForUnloading();
      // Balsa looks hosts up through the JDK. Netty's resolver is slow to load, and warns on macOS.
      System.getProperties().putIfAbsent(NO_DNS_RESOLVER, "true");
    }
    Module balsa = Libraries.class.getModule();
    Class<?> vertx = find(VERTX.className());
    if (vertx == null) {
      if (balsa.isNamed()) {
        throw inaccessible(who, VERTX, uses);
      }
      return; // Excluded; the JVM's own error says so.
    }
    if (find(newClass) == null) {
      throw tooOld(who, "Vert.x " + version, vertxVersion(), TESTED_VERTX);
    }
    if (find("io.netty.channel.MultiThreadIoEventLoopGroup") == null) {
      throw tooOld(who, "Netty 4.2", nettyVersion("netty-transport"), NETTY_WITH_QUERY);
    }
    Use missing = firstInaccessible(uses);
    if (missing != null) {
      throw inaccessible(who, missing, uses);
    }
    if (!isShaded()) {
      warnIfUntested(vertxVersion());
    }
  }

  private static void checkHttp(String who) {
    if (isShaded()) {
      return;
    }
    // Vert.x 5.2 copies this constant from Netty when it first uses HTTP.
    if (hasField("io.vertx.core.http.HttpHeaders", "ACCEPT_QUERY")
        && !hasField("io.netty.handler.codec.http.HttpHeaderNames", "ACCEPT_QUERY")) {
      throw tooOld(
          who + " on this Vert.x",
          NETTY_WITH_QUERY,
          nettyVersion("netty-codec-http"),
          NETTY_WITH_QUERY);
    }
  }

  private static boolean isShaded() {
    return NETTY_JFR.startsWith("io.balsa.");
  }

  /** Returns null if all are accessible, or if Vert.x is not a module of its own. */
  private static Use firstInaccessible(List<Use> uses) {
    Module balsa = Libraries.class.getModule();
    Class<?> vertx = find(VERTX.className());
    if (vertx != null && vertx.getModule().isNamed() && vertx.getModule() != balsa) {
      for (Use use : uses) {
        Class<?> type = find(use.className());
        if (type == null || !type.getModule().isExported(type.getPackageName(), balsa)) {
          return use;
        }
      }
    }
    return null;
  }

  private static void warnIfUntested(String version) {
    Matcher numbers = MAJOR_AND_MINOR.matcher(String.valueOf(version));
    if (!numbers.lookingAt()) {
      return;
    }
    int major = Integer.parseInt(numbers.group(1));
    int minor = Integer.parseInt(numbers.group(2));
    if (major > TESTED_VERTX_MAJOR || (major == TESTED_VERTX_MAJOR && minor > TESTED_VERTX_MINOR)) {
      warnOnce(
          Text.format(
              "Balsa is not tested with Vert.x %s: if you see linkage errors, use %s, or use %s",
              version, TESTED_VERTX, SHADED));
    }
  }

  /** Uses the JDK's logger, because this package depends on no library. */
  private static void warnOnce(String warning) {
    if (WARNED.add(warning)) {
      System.getLogger(Libraries.class.getName()).log(System.Logger.Level.WARNING, warning);
    }
  }

  /** Looks for a public field without initializing its class. */
  private static boolean hasField(String className, String field) {
    Class<?> type = find(className);
    return type != null
        && Stream.of(type.getFields()).anyMatch(each -> each.getName().equals(field));
  }

  private static void prepareOwnNettyForUnloading() {
    // Netty never removes its listener from the flight recorder, which pins the class loader.
    System.getProperties().putIfAbsent(NETTY_JFR, "false");
    // Its allocator's finalizer needs this class, when a container no longer loads any.
    find("io.netty.util.concurrent.ConcurrentSkipListIntObjMultimap$EntryIterator");
  }

  /** Null if the class or one of its supertypes is missing. */
  private static Class<?> find(String name) {
    try {
      return Class.forName(name, false, Libraries.class.getClassLoader());
    } catch (ClassNotFoundException | NoClassDefFoundError missing) {
      return null;
    }
  }

  private static IllegalStateException tooOld(
      String who, String needed, String found, String tested) {
    return new IllegalStateException(
        Text.format(
            "%s needs %s or later, found %s: upgrade to %s, or use %s",
            who, needed, found == null ? "an older version" : found, tested, SHADED));
  }

  private static IllegalStateException inaccessible(String who, Use failed, List<Use> uses) {
    Module balsa = Libraries.class.getModule();
    String target = balsa.isNamed() ? balsa.getName() : "ALL-UNNAMED";
    Set<String> modules = new LinkedHashSet<>(List.of("ALL-DEFAULT"));
    Set<String> exports = new LinkedHashSet<>();
    for (Use use : uses) {
      modules.add(use.module());
      String name = use.className().substring(0, use.className().lastIndexOf('.'));
      if (name.contains(".impl")) {
        exports.add(Text.format(" --add-exports %s/%s=%s", use.module(), name, target));
      }
    }
    return new IllegalStateException(
        Text.format(
            "%s cannot access %s on the module path: use %s, or start the JVM with --add-modules %s%s",
            who, failed.className(), SHADED, String.join(",", modules), String.join("", exports)));
  }

  /** Null if it is unknown. */
  private static String vertxVersion() {
    try (InputStream file =
        Libraries.class.getClassLoader().getResourceAsStream("META-INF/vertx/vertx-version.txt")) {
      return file == null ? null : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException unreadable) {
      return null;
    }
  }

  /** Null if it is unknown. Each jar of Netty has such a file, and they may differ in version. */
  private static String nettyVersion(String artifact) {
    Properties versions = new Properties();
    try {
      for (URL url :
          Collections.list(
              Libraries.class
                  .getClassLoader()
                  .getResources("META-INF/io.netty.versions.properties"))) {
        try (InputStream file = url.openStream()) {
          versions.load(file);
        }
      }
    } catch (IOException unreadable) {
      return null;
    }
    return versions.getProperty(artifact + ".version");
  }
}
