package io.balsa.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;

/**
 * Tells scanners what the shaded jar bundles under other names: in a CycloneDX SBOM, and in a
 * {@code pom.properties} for each library, which is what most of them read in a jar.
 */
final class Inventory {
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

  private Inventory() {}

  /**
   * The files by path.
   *
   * @param thirdParty the {@code THIRD-PARTY.txt} of the shaded jar
   */
  static Map<String, byte[]> of(String version, String thirdParty) {
    Map<String, byte[]> files = new TreeMap<>();
    List<String> components = new ArrayList<>();
    for (String line : thirdParty.lines().toList()) {
      Matcher library = Notices.LISTED.matcher(line);
      if (library.matches()) {
        components.add(add(files, library.group(1), library.group(2), library.group(3)));
      }
    }
    String self = add(files, "io.balsa", "balsa-shaded", version);
    files.put(
        "META-INF/sbom/balsa-shaded.cdx.json",
        SBOM.formatted(self, String.join(",\n    ", components)).getBytes(UTF_8));
    return files;
  }

  /** Adds the properties of an artifact, and returns its component. */
  private static String add(Map<String, byte[]> files, String group, String name, String version) {
    files.put(
        "META-INF/maven/" + group + "/" + name + "/pom.properties",
        ("artifactId=" + name + "\ngroupId=" + group + "\nversion=" + version + "\n")
            .getBytes(UTF_8));
    return COMPONENT.formatted(group, name, version);
  }
}
