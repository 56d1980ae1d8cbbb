package io.balsa.cli;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;

/**
 * The ahead-of-time (AOT) caches beside the jar. Such a file has loaded and linked classes, and
 * tells the JVM which methods to compile at once. It fits only the JVM that wrote it, and the jar
 * as it was then, at the same path.
 *
 * <p>A JVM that is given a cache which does not fit starts even without the JDK's class archive. So
 * the file says what it fits, and the launcher, {@code src/main/sh/balsa}, checks that.
 */
enum AotCache {
  /** With less inlining, the optimizing compiler gets to more methods during the training. */
  MEMBERS("-XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=9"),
  /**
   * Java loads all classes of a cache at its start, so a command is faster with a smaller one. It
   * ends too soon to gain from methods that are compiled at once.
   */
  COMMANDS("-XX:TieredStopAtLevel=1 -XX:-AOTRecordTraining");

  private final String recordingOptions;

  AotCache(String recordingOptions) {
    this.recordingOptions = recordingOptions;
  }

  List<String> recordingOptions() {
    return List.of(recordingOptions.split(" "));
  }

  /** Returns the place of this cache, such as {@code balsa-members.aot} for {@code balsa.jar}. */
  Path beside(Path jar) {
    String stem = jar.getFileName().toString().replaceFirst("\\.jar$", "");
    return jar.resolveSibling(stem + "-" + name().toLowerCase(Locale.ROOT) + ".aot");
  }

  /**
   * Marks a file that this JVM has just written for the jar: with a last line that names both,
   * which the JVM ignores, and with the jar's time of modification. Then it syncs the file, because
   * a JVM crashes if half of its cache is missing.
   */
  static void stamp(Path cache, Path jar) throws IOException {
    cache.toFile().setWritable(true); // The JVM leaves it read-only.
    String line = System.getProperty("java.runtime.version") + " " + jar.toRealPath();
    Files.writeString(cache, "\n" + line + "\n", StandardOpenOption.APPEND);
    Files.setLastModifiedTime(cache, Files.getLastModifiedTime(jar));
    try (FileChannel file = FileChannel.open(cache, StandardOpenOption.WRITE)) {
      file.force(true);
    }
  }
}
