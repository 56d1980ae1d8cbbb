package io.balsa.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The classes of a member, parsed and verified once (class data sharing, JEP 350). A member that
 * maps this file starts with two thirds of the CPU time. It lies beside the jar, and fits only the
 * JVM that wrote it and the jar as it was then, at the same path.
 *
 * <p>A JVM that is given an archive which does not fit starts even without that of the JDK. So the
 * file says what it fits, and the launcher, {@code src/main/sh/balsa}, checks that.
 */
final class ClassArchive {
  private static final String JAR = ".jar";

  private ClassArchive() {}

  /** Where the archive of a jar belongs. */
  static Path of(Path jar) {
    String name = jar.getFileName().toString();
    return jar.resolveSibling(name.substring(0, name.length() - JAR.length()) + ".jsa");
  }

  /**
   * Marks a file that this JVM has just written for the jar: with a last line that names both,
   * which the JVM ignores, and with the jar's time of modification.
   */
  static void stamp(Path archive, Path jar) throws IOException {
    archive.toFile().setWritable(true); // The JVM leaves it read-only.
    String line = System.getProperty("java.runtime.version") + " " + jar.toRealPath();
    Files.writeString(archive, "\n" + line + "\n", StandardOpenOption.APPEND);
    Files.setLastModifiedTime(archive, Files.getLastModifiedTime(jar));
  }
}
