package io.balsa.cli;

import io.balsa.doctor.Commands;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The program that runs: where it lies, and how to start it again. */
final class ThisProgram {
  private ThisProgram() {}

  /** The jar that this process runs; empty if its classes come from elsewhere. */
  static Optional<Path> jar() {
    try {
      Path place =
          Path.of(ThisProgram.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return place.toString().endsWith(".jar") ? Optional.of(place) : Optional.empty();
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  /** The launcher beside the jar, if there is one. */
  static Optional<Path> launcher() {
    return jar()
        .map(jar -> jar.resolveSibling("balsa"))
        .filter(Files::isRegularFile)
        .filter(Files::isExecutable);
  }

  /** The first words of a shell command that starts it in the working directory. */
  static String command() {
    String launcher = System.getProperty("balsa.launcher"); // As it was typed.
    if (launcher != null) {
      return Commands.word(launcher);
    }
    Path here = Path.of("").toAbsolutePath();
    return jar()
        .map(jar -> jar.startsWith(here) ? here.relativize(jar) : jar)
        .map(jar -> "java -jar " + Commands.word(jar.toString()))
        .orElse("balsa");
  }
}
