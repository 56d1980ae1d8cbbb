package io.balsa.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.manual.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** This checkout's applications. {@code ManualTest} compares their versions with the manual. */
@Tag("slow")
@Tag("packaged")
class ApplicationsTest extends SampleApplications {
  @Override
  Path sources() {
    return Path.of("src/test/applications");
  }

  @Test
  void theManualInstallsBothLibrariesAndTheTestKit() throws IOException {
    String version = System.getProperty("balsa.version");
    assertThat(Page.of("README.md").text()).contains("`mvn -q -DskipTests install`");

    MavenRepository installed =
        MavenRepository.withInstalledArtifacts(servers.directory().resolve("installed"));

    for (String artifact : List.of(UNSHADED, SHADED)) {
      String name = artifact + "-" + version;
      assertThat(installed.files(artifact))
          .contains(name + ".pom", name + ".jar", name + "-sources.jar", name + "-javadoc.jar")
          .contains(name + "-testkit.jar", name + "-testkit-javadoc.jar");
    }
  }
}
