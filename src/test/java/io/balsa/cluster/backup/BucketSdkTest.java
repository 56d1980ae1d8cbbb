package io.balsa.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenProject;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.kit.S3Server;
import io.balsa.manual.Block;
import io.balsa.manual.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Builds an application from the unshaded library and the manual's Maven snippet for the AWS SDK,
 * and lets it back up to a bucket and restore.
 */
@Tag("slow")
@Tag("packaged")
class BucketSdkTest {
  private static final Page MANUAL = Page.of("docs/backup.md");
  private static final String BALSA =
      "<dependency><groupId>io.balsa</groupId><artifactId>balsa</artifactId><version>%s</version></dependency>"
          .formatted(System.getProperty("balsa.version"));

  @RegisterExtension final Servers servers = new Servers();

  /** Returns the oldest version of the SDK that the manual promises. */
  static String oldestVersion() {
    return Pattern.compile("SDK, in version ([\\d.]+) or later")
        .matcher(MANUAL.text())
        .results()
        .findFirst()
        .orElseThrow()
        .group(1);
  }

  /** Returns the snippet, and the same for STS, as the manual advises for web identity tokens. */
  private static String sdk() {
    String s3 =
        MANUAL.blocks().stream()
            .map(Block::text)
            .filter(text -> text.contains("<artifactId>s3<"))
            .findFirst()
            .orElseThrow();
    return s3 + s3.replace("<artifactId>s3<", "<artifactId>sts<");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theSnippetBringsNoOldNettyInEitherOrder(boolean isSdkFirst) throws IOException {
    String classPath = build(isSdkFirst ? sdk() + BALSA : BALSA + sdk());

    assertThat(MavenProject.names(classPath))
        .anyMatch(jar -> jar.startsWith("netty-transport-4.2."))
        .noneMatch(jar -> jar.matches("netty-.*-4\\.1\\..*"));
    assertRestores(classPath, isSdkFirst ? S3Server.Product.MINIO : S3Server.Product.SEAWEEDFS);
  }

  @Test
  void theOldestPromisedVersionBacksUpAndRestores() throws IOException {
    String classPath =
        build(sdk().replaceAll("<version>[^<]*", "<version>" + oldestVersion()) + BALSA);

    assertThat(MavenProject.names(classPath)).contains("s3-" + oldestVersion() + ".jar");
    assertRestores(classPath, S3Server.Product.MINIO);
  }

  private String build(String dependencies) throws IOException {
    Path project = Files.createDirectories(servers.directory().resolve("app"));
    Servers.copyAll(Path.of("src/test/applications/plain-bucket"), project);
    Files.copy(
        Path.of("src/test/applications/Checks.java"),
        Files.createDirectories(project.resolve("src/main/java/app")).resolve("Checks.java"));
    Path pom = project.resolve("pom.xml");
    Files.writeString(
        pom,
        Files.readString(pom)
            .replaceFirst("(?s)(?<=<dependencies>).*(?=</dependencies>)", dependencies));
    return new MavenProject(project, MavenRepository.withBuiltArtifacts(servers.directory()))
        .classPath("compile");
  }

  private void assertRestores(String classPath, S3Server.Product product) throws IOException {
    S3Server s3 =
        servers.closeLater(new S3Server(product, servers.directory().resolve("s3-server")));
    List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(MavenProject.QUICK_JVM);
    command.addAll(s3.jvmOptions());
    command.addAll(List.of("-cp", classPath, "App", "s3://" + S3Server.BUCKET + "/shop"));

    try (MavenProject.Program application = MavenProject.start(servers.directory(), command)) {
      assertThat(application.output(0)).contains("restored 6 keys");
    }
  }
}
