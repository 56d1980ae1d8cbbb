package io.balsa.cluster.artifacts;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cluster.Servers;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;

/**
 * Lists Balsa's releases. Tests open the recorded data of every release, but build and run only the
 * {@link #newest}. Those that run it have the tag {@code upgrade}.
 */
public enum Release {
  V0_1_0("8ded25f", 1),
  V0_2_0("1fb431e", 2),
  V0_3_0("e0394c80", 3),
  V0_4_0("ee20a313", 4),
  V0_5_0("40ed63b2", 5),
  V0_6_0("ca107192", 6),
  V0_7_0("73007e71", 6),
  V0_8_0("21f1b6f9", 6),
  V0_9_0("328068c9", 6),
  V0_10_0("6c9465ec", 6),
  V0_11_0("c74f80c3", 7),
  V0_12_0("d99aad08", 8);

  private final String commit;
  private final int clusterVersion;

  Release(String commit, int clusterVersion) {
    this.commit = commit;
    this.clusterVersion = clusterVersion;
  }

  public static Release newest() {
    return Collections.max(List.of(values()));
  }

  /** Returns the version number, such as 0.6.0. */
  public String version() {
    return name().substring(1).replace('_', '.');
  }

  /** The highest cluster version that the release supports. */
  public int clusterVersion() {
    return clusterVersion;
  }

  /**
   * The server's jar, built from Git at the first call and kept in the user's cache, where it
   * outlives {@code mvn clean}. Skips the test if the checkout lacks the commit.
   */
  public Path jar() {
    Path jar = cache().resolve(Path.of("balsa", "releases", commit, "balsa.jar"));
    if (!Files.exists(jar)) {
      try {
        buildUnderLock(jar);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return jar;
  }

  /** Writes the release's sources. Skips the test if the checkout lacks the commit. */
  public void extract(Path sources) throws IOException {
    assumeTrue(
        Subprocess.isInstalled("git")
            && Subprocess.run("git", "cat-file", "-e", commit).exitCode() == 0,
        "needs a Git clone with the commit " + commit);
    Files.createDirectories(sources);
    Subprocess.run("sh", "-c", "git archive $0 | tar -x -C \"$1\"", commit, sources.toString())
        .ok();
  }

  private static Path cache() {
    String configured = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    return configured.isEmpty()
        ? Path.of(System.getProperty("user.home"), ".cache")
        : Path.of(configured).toAbsolutePath();
  }

  /**
   * Builds under a file lock, because another fork or checkout may need the same jar at the same
   * time.
   */
  private void buildUnderLock(Path jar) throws IOException {
    Path lockFile = Files.createDirectories(jar.getParent()).resolve("lock");
    try (FileChannel channel =
        FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.lock(); // Closing the channel releases the lock.
      if (!Files.exists(jar)) {
        build(jar);
      }
    }
  }

  private void build(Path jar) throws IOException {
    Path sources = jar.resolveSibling("sources");
    Servers.deleteAll(sources);
    extract(sources);
    new MavenProject(sources, MavenRepository.ofTheMachine())
        .maven("-Dmaven.test.skip", "-Darchive.skip", "-Dlibraries.skip", "package");
    Files.move(sources.resolve("target/balsa.jar"), jar);
    Servers.deleteAll(sources);
  }
}
