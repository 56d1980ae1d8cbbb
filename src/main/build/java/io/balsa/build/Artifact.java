package io.balsa.build;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Maven coordinates of a library. */
record Artifact(String group, String name, String version) {
  // A line of the list in src/main/licenses/third-party.ftl.
  private static final Pattern LISTED = Pattern.compile("(?m)^([^\\s:]+):([^\\s:]+):(\\S+) \\(");

  /** Returns the libraries that the content of a {@code THIRD-PARTY.txt} lists. */
  static List<Artifact> listedIn(String thirdParty) {
    return LISTED
        .matcher(thirdParty)
        .results()
        .map(line -> new Artifact(line.group(1), line.group(2), line.group(3)))
        .distinct() // A native library is listed for each platform.
        .toList();
  }

  /** Finds this library's jar in a class path. */
  Path jarIn(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .map(Path::of)
        .filter(jar -> jar.endsWith(name + "-" + version + ".jar"))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(this + " is not on the class path"));
  }
}
