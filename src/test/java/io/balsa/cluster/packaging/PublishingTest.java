package io.balsa.cluster.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the files which {@code mvn deploy} writes meet the requirements of Maven Central. */
@Tag("slow")
class PublishingTest {
  private static final String VERSION = System.getProperty("balsa.version");
  private static final String KEY = "test@example.org";

  @RegisterExtension final Servers servers = new Servers();

  // The path must be short, because gpg-agent creates its socket there.
  @TempDir private Path keys;

  @Test
  void bothArtifactsHaveTheOwnersValuesAndAreSignedIfAKeyIsGiven() throws Exception {
    Subprocess.assumeInstalled("gpg", "gpgconf");
    MavenProject balsa = MavenRepository.copyOfSources(servers.directory());
    gpg("--passphrase", "", "--quick-generate-key", KEY, "ed25519", "sign");
    try {
      try (MavenProject.Program early =
          balsa.startMaven("mvn -B -ntp -DskipTests deploy", "-Dgpg.keyname=" + KEY)) {
        assertThat(early.output(1)).contains("set release.url in pom.xml");
      }
      fillInAsTheOwner(balsa.directory().resolve("pom.xml"));
      Path group = balsa.directory().resolve("target/repository/org/example");

      balsa.maven("-DskipTests", "deploy");
      assertComplete(group);

      Servers.deleteAll(group);
      balsa.maven("-DskipTests", "deploy", "-Dgpg.keyname=" + KEY, "-Dgpg.homedir=" + keys);
      for (Path file : assertComplete(group)) {
        gpg("--verify", file + ".asc", file.toString());
      }
    } finally {
      Subprocess.run("gpgconf", "--homedir", keys.toString(), "--kill", "all").ok();
    }
  }

  @Test
  void theJavadocOfAFreshCloneHasOnlyThePublicApi() throws IOException {
    MavenProject balsa = MavenRepository.copyOfSources(servers.directory());

    balsa.maven("javadoc:javadoc");

    Path pages = balsa.directory().resolve("target/reports/apidocs/io/balsa");
    assertThat(pages.resolve("jdk/BalsaStore.html")).exists();
    assertThat(pages.resolve("rxjava3/client/BalsaClient.html")).content().contains("disposal");
    assertThat(pages.resolve("engine")).doesNotExist();
  }

  private static void fillInAsTheOwner(Path pom) throws IOException {
    Files.writeString(
        pom,
        Files.readString(pom)
            .replaceFirst("<groupId>[^<]*<", "<groupId>org.example<")
            .replace("<release.url/>", "<release.url>https://example.org/b</release.url>")
            .replace("<release.scm/>", "<release.scm>scm:git:https://example.org/b</release.scm>")
            .replace("<release.developer/>", "<release.developer>Example</release.developer>"));
  }

  /** Returns the files that need a signature. */
  private static List<Path> assertComplete(Path group) throws Exception {
    List<Path> files = new ArrayList<>();
    for (String artifact : List.of("balsa", "balsa-shaded")) {
      String name = group.resolve(Path.of(artifact, VERSION, artifact + "-" + VERSION)).toString();
      assertThat(Files.readString(Path.of(name + ".pom")))
          .contains("<groupId>org.example</groupId>", "<name>Balsa", "<description>A strongly")
          .contains("<url>https://example.org/b</url>", "<name>Apache-2.0</name>")
          .contains("<name>Example</name>", "<connection>scm:git:https://example.org/b<")
          .doesNotContain("${", "SNAPSHOT", "<repositories>", "<profiles>");
      assertThat(entry(name + "-sources.jar", "io/balsa/jdk/BalsaStore.java")).isNotEmpty();
      assertThat(entry(name + "-javadoc.jar", "io/balsa/jdk/BalsaStore.html")).isNotEmpty();
      if (artifact.equals("balsa-shaded")) {
        assertThat(entry(name + ".jar", "META-INF/sbom/balsa-shaded.cdx.json"))
            .contains("pkg:maven/org.example/balsa-shaded@");
      }
      files.add(Path.of(name + ".pom"));
      Stream.of("", "-sources", "-javadoc", "-testkit", "-testkit-javadoc")
          .forEach(classifier -> files.add(Path.of(name + classifier + ".jar")));
    }
    for (Path file : files) {
      assertThat(Path.of(file + ".md5")).hasContent(digest("MD5", file));
      assertThat(Path.of(file + ".sha1")).hasContent(digest("SHA-1", file));
    }
    return files;
  }

  private static String entry(String jar, String path) throws IOException {
    try (FileSystem zip = FileSystems.newFileSystem(Path.of(jar))) {
      return Files.readString(zip.getPath(path));
    }
  }

  private static String digest(String algorithm, Path file)
      throws IOException, NoSuchAlgorithmException {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance(algorithm).digest(Files.readAllBytes(file)));
  }

  private void gpg(String... arguments) {
    List<String> words = new ArrayList<>(List.of("gpg", "--batch", "--homedir", keys.toString()));
    words.addAll(List.of(arguments));
    Subprocess.run(words.toArray(String[]::new)).ok();
  }
}
