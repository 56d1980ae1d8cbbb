package io.balsa.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.cyclonedx.Version;
import org.cyclonedx.exception.GeneratorException;
import org.cyclonedx.generators.BomGeneratorFactory;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Metadata;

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
  private Inventory() {}

  /**
   * Writes the server's SBOM. The arguments are the output file, the server's group and version,
   * and the path of its {@code THIRD-PARTY.txt}.
   */
  public static void main(String[] arguments) throws IOException, GeneratorException {
    List<Artifact> libraries = Artifact.listedIn(Files.readString(Path.of(arguments[3])));
    Files.write(
        Path.of(arguments[0]), sbom(new Artifact(arguments[1], "balsa", arguments[2]), libraries));
  }

  /** Returns the files to add to the shaded jar, keyed by path. */
  static Map<String, byte[]> of(Artifact self, List<Artifact> libraries) throws GeneratorException {
    Map<String, byte[]> files = new TreeMap<>();
    files.put("META-INF/sbom/balsa-shaded.cdx.json", sbom(self, libraries));
    List<Artifact> artifacts = new ArrayList<>(libraries);
    artifacts.add(self);
    for (Artifact each : artifacts) {
      files.put(
          "META-INF/maven/" + each.group() + "/" + each.name() + "/pom.properties",
          "artifactId=%s\ngroupId=%s\nversion=%s\n"
              .formatted(each.name(), each.group(), each.version())
              .getBytes(UTF_8));
    }
    return files;
  }

  private static byte[] sbom(Artifact self, List<Artifact> libraries) throws GeneratorException {
    Metadata metadata = new Metadata();
    metadata.setComponent(component(self));
    metadata.setTimestamp(null); // Keeps the build reproducible.
    Bom bom = new Bom();
    bom.setMetadata(metadata);
    bom.setComponents(libraries.stream().map(Inventory::component).toList());
    return BomGeneratorFactory.createJson(Version.VERSION_15, bom).toJsonString().getBytes(UTF_8);
  }

  private static Component component(Artifact artifact) {
    Component component = new Component();
    component.setType(Component.Type.LIBRARY);
    component.setGroup(artifact.group());
    component.setName(artifact.name());
    component.setVersion(artifact.version());
    component.setPurl(
        "pkg:maven/%s/%s@%s".formatted(artifact.group(), artifact.name(), artifact.version()));
    return component;
  }
}
