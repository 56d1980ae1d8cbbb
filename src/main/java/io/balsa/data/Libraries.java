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

/**
 * Checks that Balsa can run on the Vert.x and Netty that an application has chosen. Each entry
 * point calls this first, from a class that links with any version of them.
 *
 * <p>The presence of a class decides, not a version number. The files with the numbers may be lost
 * in a merged jar, and in {@code balsa-shaded} they may be the application's. They are read only to
 * word a refusal.
 */
public final class Libraries {
  private static final String SHADED = "io.balsa:balsa-shaded, which brings its own libraries";

  // Both are relocated in balsa-shaded.
  private static final String NETTY_JFR = "io.netty.jfr.enabled";
  private static final String NO_DNS_RESOLVER = "vertx.disableDnsResolver";

  private static final Use VERTX = new Use("io.vertx.core", "io.vertx.core.Vertx");
  private static final Use SLF4J = new Use("org.slf4j", "org.slf4j.Logger");
  private static final Use JACKSON =
      new Use("com.fasterxml.jackson.core", "com.fasterxml.jackson.core.JsonFactory");
  private static final List<Use> OF_CLIENT = List.of(VERTX, SLF4J, JACKSON);
  private static final List<Use> OF_MEMBER =
      List.of(
          VERTX,
          SLF4J,
          JACKSON,
          new Use("com.google.gson", "com.google.gson.Gson"),
          new Use("io.vertx.web", "io.vertx.ext.web.Router"),
          new Use("io.vertx.grpc.server", "io.vertx.grpc.server.GrpcServer"),
          new Use("io.vertx.grpc.client", "io.vertx.grpc.client.impl.GrpcClientImpl"),
          new Use("io.vertx.core", "io.vertx.core.http.impl.CleanableHttpServer"),
          new Use("io.vertx.core", "io.vertx.core.http.impl.tcp.TcpHttpServer"),
          new Use("io.vertx.core", "io.vertx.core.net.impl.ConnectionBase"));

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
    check("a Balsa client", "5.0", "io.vertx.core.Completable", OF_CLIENT);
  }

  /**
   * Checks the libraries of a member.
   *
   * @throws IllegalStateException if it cannot work, with the reason and the cure
   */
  public static void checkForMember() {
    check("a Balsa member", "5.1", "io.vertx.core.http.HttpServerConfig", OF_MEMBER);
  }

  /** {@code newClass} came with the Vert.x of {@code version}. */
  private static void check(String who, String version, String newClass, List<Use> uses) {
    if (NETTY_JFR.startsWith("io.balsa.")) {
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
      throw tooOld(who, "Vert.x " + version, vertxVersion(), "Vert.x 5.2");
    }
    if (find("io.netty.channel.MultiThreadIoEventLoopGroup") == null) {
      throw tooOld(who, "Netty 4.2", nettyVersion(), "Netty 4.2");
    }
    if (vertx.getModule().isNamed() && vertx.getModule() != balsa) {
      for (Use use : uses) {
        Class<?> type = find(use.className());
        if (type == null || !type.getModule().isExported(type.getPackageName(), balsa)) {
          throw inaccessible(who, use, uses);
        }
      }
    }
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
    StringBuilder exports = new StringBuilder();
    for (Use use : uses) {
      modules.add(use.module());
      String name = use.className().substring(0, use.className().lastIndexOf('.'));
      if (name.contains(".impl")) {
        exports.append(Text.format(" --add-exports %s/%s=%s", use.module(), name, target));
      }
    }
    return new IllegalStateException(
        Text.format(
            "%s cannot access %s on the module path: use %s, or start the JVM with --add-modules %s%s",
            who, failed.className(), SHADED, String.join(",", modules), exports));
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
  private static String nettyVersion() {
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
    return versions.getProperty("netty-transport.version");
  }
}
