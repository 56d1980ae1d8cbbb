package io.balsa.cluster.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.Servers;
import io.balsa.cluster.artifacts.MavenRepository;
import io.balsa.kit.Subprocess;
import io.balsa.manual.Page;
import io.balsa.manual.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Follows the README's installation and quick start in a clone of the last commit. It runs without
 * privileges, in a path with a space, and with the defaults of Git for Windows.
 */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the setpriv of Linux")
class NewUserTest {
  private static final String INSTALL = "mvn -q -DskipTests install";
  private static final String VERSION = System.getProperty("balsa.version");
  private static final String NOBODY = "65534";

  @RegisterExtension final Servers servers = new Servers();

  @Test
  void installsTheLibrariesAndRunsTheQuickStart() throws IOException {
    Subprocess.assumeInstalled("git", "curl", "setpriv");
    assumeTrue(Files.exists(Path.of(".git")), "needs a Git clone");
    assertThat(Page.of("README.md").text()).contains("`" + INSTALL + "`");
    // Avoid the target directory, because another user may not be allowed to enter its parents.
    Path home = Files.createTempDirectory(Path.of("/tmp"), "balsa-user");
    servers.closeLater(() -> Servers.deleteAll(home));
    Path clone = home.resolve("My Projects/balsa");
    Path repository = home.resolve("repository");
    Subprocess.run("git", "clone", "--no-local", "-c", "core.autocrlf=true", ".", "" + clone).ok();
    Subprocess.run("cp", "-RL", "" + MavenRepository.ofTheMachine().directory(), "" + repository)
        .ok();
    Servers.deleteAll(repository.resolve("io/balsa"));

    try (PageShell shell = PageShell.inClone(clone, bash(home, repository))) {
      shell.run(new Step("README.md", INSTALL, "..."));
      assertThat(clone.resolve("target/test-classes")).doesNotExist();
      for (String artifact : List.of("balsa", "balsa-shaded")) {
        assertThat(new MavenRepository(repository).files(artifact))
            .contains(artifact + "-" + VERSION + ".jar", artifact + "-" + VERSION + "-testkit.jar");
      }

      shell.run("README.md");
    }
  }

  private static ProcessBuilder bash(Path home, Path repository) throws IOException {
    ProcessBuilder bash = new ProcessBuilder("bash");
    if (System.getProperty("user.name").equals("root")) {
      Subprocess.run("chown", "-R", NOBODY + ":" + NOBODY, home.toString()).ok();
      bash.command("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups", "bash");
    }
    bash.environment().put("JAVA_HOME", System.getProperty("java.home"));
    bash.environment().put("HOME", home.toString());
    bash.environment()
        .put("MAVEN_OPTS", "-Duser.home=" + home + " -Dmaven.repo.local=" + repository);
    return bash;
  }
}
