package io.balsa.cluster.fleet;

import io.balsa.cluster.Servers;
import io.balsa.kit.LongForm;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A class archive (AppCDS) with which the instances of a {@link Fleet} start faster. The first
 * instance lists the classes that it loads, and later instances map them. The long form measures
 * applications as they usually run, and so uses no archive.
 */
final class FleetClassArchive {
  // The tests of one JVM run one at a time, and share the archive of a class path.
  private static final Map<String, FleetClassArchive> byJars = new HashMap<>();

  private final String jars;
  private final Path classList;
  private final Path archive;
  private boolean isListing;

  private FleetClassArchive(String jars) throws IOException {
    Path directory = Files.createTempDirectory("fleet-archive");
    this.jars = jars;
    this.classList = directory.resolve("classes");
    this.archive = directory.resolve("classes.jsa");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> Servers.deleteAll(directory)));
  }

  /** Returns the archive for instances whose class path begins with these jars. */
  static FleetClassArchive of(String jars) throws IOException {
    if (!byJars.containsKey(jars)) {
      byJars.put(jars, new FleetClassArchive(jars));
    }
    return byJars.get(jars);
  }

  /** Returns the JVM options of the instance that starts next. */
  List<String> nextJvmOptions() {
    if (Files.exists(archive)) {
      return List.of("-XX:SharedArchiveFile=" + archive);
    }
    if (isListing || LongForm.IS_SELECTED) {
      return List.of();
    }
    isListing = true;
    return List.of("-XX:DumpLoadedClassList=" + classList);
  }

  /** Writes the archive, unless it exists. Call this when the first instance is ready. */
  void write() throws IOException {
    if (!isListing || Files.exists(archive)) {
      return;
    }
    String listed = Files.readString(classList); // The instance may be in the middle of a line.
    Path wholeLines = classList.resolveSibling("whole-lines");
    Files.writeString(wholeLines, listed.substring(0, listed.lastIndexOf('\n') + 1));
    ProcessBuilder dump =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-Xshare:dump",
            "-XX:SharedClassListFile=" + wholeLines,
            "-XX:SharedArchiveFile=" + archive,
            "-cp",
            jars);
    // The dump has one thread, which competes with all threads of the running instances.
    new Subprocess(dump).output(Duration.ofMinutes(10)).join().ok();
  }
}
