package io.balsa.cli;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * The classes of a member, parsed and verified once (class data sharing, JEP 350). A member that
 * maps this file starts with two thirds of the CPU time. It lies beside the jar, and fits only the
 * JVM that wrote it and the jar as it was then, at the same path.
 *
 * <p>A JVM that is given an archive which does not fit starts even without that of the JDK. So the
 * file ends with a stamp that says what it fits, which the JVM ignores.
 */
final class ClassArchive {
  private static final String JAR = ".jar";

  private ClassArchive() {}

  /** Where the archive of a jar belongs. */
  static Path of(Path jar) {
    String name = jar.getFileName().toString();
    return jar.resolveSibling(name.substring(0, name.length() - JAR.length()) + ".jsa");
  }

  /** Ends a file that this JVM has just written for the jar. */
  static void stamp(Path archive, Path jar) throws IOException {
    archive.toFile().setWritable(true); // The JVM leaves it read-only.
    Files.write(archive, stampOf(jar), StandardOpenOption.APPEND);
  }

  /** Whether the jar has an archive that is whole, and fits it and this JVM. */
  static boolean isCurrent(Path jar) {
    try (RandomAccessFile archive = new RandomAccessFile(of(jar).toFile(), "r")) {
      byte[] expected = stampOf(jar);
      byte[] found = new byte[expected.length];
      archive.seek(Math.max(0, archive.length() - found.length));
      archive.readFully(found);
      return Arrays.equals(found, expected);
    } catch (IOException e) {
      return false;
    }
  }

  /** What the JVM compares. */
  private static byte[] stampOf(Path jar) throws IOException {
    return String.join(
            "\n",
            "",
            System.getProperty("java.vm.version"),
            jar.toRealPath().toString(),
            Long.toString(Files.size(jar)),
            Long.toString(Files.getLastModifiedTime(jar).to(TimeUnit.SECONDS)))
        .getBytes(StandardCharsets.UTF_8);
  }
}
