package io.balsa.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Collectors;

/**
 * Lists the libraries that a jar bundles, so that vulnerability scanners can find them.
 *
 * <p>Two of Balsa's jars bundle libraries: the standalone server and {@code balsa-shaded}. Each
 * gets a software bill of materials (SBOM) in CycloneDX format.
 *
 * <p>Most scanners look for a library's {@code pom.properties} file instead. The server's jar keeps
 * the original files. For the shaded jar, this class generates them.
 */
public final class Inventory {
  private static final String COMPONENT =
      """
      {"type": "library", "group": "%1$s", "name": "%2$s", "version": "%3$s", \
      "purl": "pkg:maven/%1$s/%2$s@%3$s"}""";
  private static final String SBOM =
      """
      {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": %s},
        "components": [
          %s
        ]
      }
      """;

  private record Artifact(String group, String name, String version) {
    String component() {
      return COMPONENT.formatted(group, name, version);
    }
  }

  private Inventory() {}

  /**
   * Writes the server's SBOM. The arguments are the output file, the server's group and version,
   * and the path of its {@code THIRD-PARTY.txt}.
   */
  public static void main(String[] arguments) throws IOException {
    List<Artifact> libraries = libraries(Files.readString(Path.of(arguments[3])));
    Files.write(
        Path.of(arguments[0]), sbom(new Artifact(arguments[1], "balsa", arguments[2]), libraries));
  }

  /**
   * Returns the files to add to the shaded jar, keyed by path.
   *
   * @param thirdParty the content of the jar's {@code THIRD-PARTY.txt}
   */
  static Map<String, byte[]> of(String group, String version, String thirdParty) {
    Artifact self = new Artifact(group, "balsa-shaded", version);
    List<Artifact> artifacts = new ArrayList<>(libraries(thirdParty));
    Map<String, byte[]> files = new TreeMap<>();
    files.put("META-INF/sbom/balsa-shaded.cdx.json", sbom(self, artifacts));
    artifacts.add(self);
    for (Artifact each : artifacts) {
      files.put(
          "META-INF/maven/" + each.group + "/" + each.name + "/pom.properties",
          "artifactId=%s\ngroupId=%s\nversion=%s\n"
              .formatted(each.name, each.group, each.version)
              .getBytes(UTF_8));
    }
    return files;
  }

  private static List<Artifact> libraries(String thirdParty) {
    return thirdParty
        .lines()
        .map(Notices.LISTED::matcher)
        .filter(Matcher::matches)
        .map(line -> new Artifact(line.group(1), line.group(2), line.group(3)))
        .distinct() // A native library is listed for each platform.
        .toList();
  }

  private static byte[] sbom(Artifact self, List<Artifact> libraries) {
    String components =
        libraries.stream().map(Artifact::component).collect(Collectors.joining(",\n    "));
    return SBOM.formatted(self.component(), components).getBytes(UTF_8);
  }
}
