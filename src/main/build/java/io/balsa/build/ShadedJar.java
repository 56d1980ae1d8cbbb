package io.balsa.build;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.cyclonedx.exception.GeneratorException;

/** Writes the shaded jar and its test kit. The same input gives the same bytes. */
public final class ShadedJar {
  private static final long BYTES_MAX = 25_000_000;

  /** Resources that are read at run time. */
  private static final Pattern RESOURCES =
      Pattern.compile(
          "io/balsa/(api|data)/.*(?<!\\.class)|META-INF/vertx/.*"
              + "|META-INF/resources/webjars/uplot/.*/uPlot\\.(iife\\.min\\.js|min\\.css)");

  private static final Pattern SPRING_RESOURCES = Pattern.compile("META-INF/[^/]*spring.*");

  private ShadedJar() {}

  /**
   * Takes the jar to write, the version, the time of its entries, the {@code THIRD-PARTY.txt} that
   * lists the libraries to bundle, Balsa's plain jar, the class path of its libraries, the plain
   * test kit, the shaded kit to write, and the group.
   */
  public static void main(String[] arguments) throws IOException, GeneratorException {
    Path target = Path.of(arguments[0]);
    String version = arguments[1];
    LocalDateTime time = OffsetDateTime.parse(arguments[2]).toLocalDateTime();
    String thirdParty = Files.readString(Path.of(arguments[3]));
    Library balsa = Library.read(Path.of(arguments[4]));
    List<Library> libraries = new ArrayList<>();
    for (Artifact artifact : Artifact.listedIn(thirdParty)) {
      libraries.add(Library.read(artifact.jarIn(arguments[5])));
    }
    List<Library> all = new ArrayList<>(libraries);
    all.add(balsa);
    Classes classes = new Classes(all);
    write(target, content(classes, balsa, libraries, arguments[8], version, thirdParty), time);
    long bytes = Files.size(target);
    if (bytes > BYTES_MAX) {
      Files.delete(target);
      throw new IllegalStateException(target + " has " + bytes + " bytes, limit " + BYTES_MAX);
    }
    write(Path.of(arguments[7]), classes.extend(Library.read(Path.of(arguments[6]))), time);
  }

  private static Map<String, byte[]> content(
      Classes classes,
      Library balsa,
      List<Library> libraries,
      String group,
      String version,
      String thirdParty)
      throws GeneratorException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    String manifest =
        "Manifest-Version: 1.0\r\nImplementation-Title: Balsa\r\nImplementation-Version: "
            + version;
    files.put("META-INF/MANIFEST.MF", (manifest + "\r\n\r\n").getBytes(UTF_8));
    files.putAll(classes.files());
    classes
        .services()
        .forEach(
            (service, providers) ->
                files.put(
                    Classes.SERVICES + service,
                    (String.join("\n", providers) + "\n").getBytes(UTF_8)));
    files.putAll(resources(balsa));
    libraries.forEach(library -> files.putAll(resources(library)));
    files.putAll(Notices.of(balsa, libraries));
    files.put("META-INF/THIRD-PARTY.txt", thirdParty.getBytes(UTF_8));
    files.putAll(
        Inventory.of(new Artifact(group, "balsa-shaded", version), Artifact.listedIn(thirdParty)));
    files.put("module-info.class", Descriptor.of(classes, files.keySet(), libraries, version));
    return files;
  }

  private static Map<String, byte[]> resources(Library library) {
    Map<String, byte[]> kept = new LinkedHashMap<>();
    library
        .files()
        .forEach(
            (path, content) -> {
              if (SPRING_RESOURCES.matcher(path).matches()) {
                kept.put(path, content);
              } else if (RESOURCES.matcher(path).matches()) {
                kept.put(Relocation.resource(path), content);
              }
            });
    return kept;
  }

  static void write(Path target, Map<String, byte[]> files, LocalDateTime time) throws IOException {
    Set<String> folders = new HashSet<>();
    try (ZipOutputStream jar =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        String path = file.getKey();
        // Frameworks that scan a package find it by the entry of its folder.
        for (int end = path.indexOf('/'); end >= 0; end = path.indexOf('/', end + 1)) {
          if (folders.add(path.substring(0, end + 1))) {
            jar.putNextEntry(entry(path.substring(0, end + 1), time));
          }
        }
        jar.putNextEntry(entry(path, time));
        jar.write(file.getValue());
      }
    }
  }

  private static ZipEntry entry(String path, LocalDateTime time) {
    ZipEntry entry = new ZipEntry(path);
    entry.setTimeLocal(time);
    return entry;
  }
}
