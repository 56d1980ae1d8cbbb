package io.balsa.build;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipFile;

/**
 * The content of a jar, as Java 17 sees it. Vert.x's classes for later versions look for Jackson 3,
 * so the shaded jar would use the application's copy of that library.
 *
 * @param name the file name without {@code .jar}: the artifact and its version
 * @param files by path
 */
record Library(String name, SortedMap<String, byte[]> files) {
  static Library read(Path jar) throws IOException {
    SortedMap<String, byte[]> files = new TreeMap<>();
    try (JarFile file =
        new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.Version.parse("17"))) {
      for (JarEntry entry : file.versionedStream().toList()) {
        if (!entry.isDirectory()) {
          try (InputStream content = file.getInputStream(entry)) {
            files.put(entry.getName(), content.readAllBytes());
          }
        }
      }
    }
    return new Library(jar.getFileName().toString().replaceFirst("\\.jar$", ""), files);
  }
}
