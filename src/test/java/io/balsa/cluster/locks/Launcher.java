package io.balsa.cluster.locks;

import io.balsa.cluster.BalsaJar;
import io.balsa.cluster.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/** Runs lines of shell code in which {@code balsa} is the real launcher, with this build's jar. */
final class Launcher {
  private final Path directory;
  private final String endpoints;

  /** Installs the launcher in an emptied directory, which is the shell's working directory. */
  Launcher(Path directory, String endpoints) throws IOException {
    this.directory = directory;
    this.endpoints = endpoints;
    Servers.deleteAll(directory);
    Files.createDirectories(directory);
    Files.copy(
        Path.of("src/main/sh/balsa"),
        directory.resolve("balsa"),
        StandardCopyOption.COPY_ATTRIBUTES);
    Files.createSymbolicLink(directory.resolve("balsa.jar"), BalsaJar.jar());
  }

  /** The shell leads a new process group, and ignores no signal, whatever this JVM ignores. */
  ProcessBuilder shell(String line) {
    ProcessBuilder builder =
        new ProcessBuilder("setsid", "env", "--default-signal", "sh", "-c", line)
            .directory(directory.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("PATH", directory + ":" + System.getenv("PATH"));
    environment.put("SHELL", "/bin/sh");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("BALSA_ENDPOINTS", endpoints);
    return builder;
  }

  /** A process that has ended has no command line, even if nobody has collected its exit code. */
  static boolean isRunning(long pid) {
    try {
      return Files.readAllBytes(Path.of("/proc", Long.toString(pid), "cmdline")).length > 0;
    } catch (IOException gone) {
      return false;
    }
  }
}
