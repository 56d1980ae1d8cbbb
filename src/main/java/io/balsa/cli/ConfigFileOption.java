package io.balsa.cli;

import java.nio.file.Path;
import picocli.CommandLine.Option;

/** A mixin for commands that find their data directory by {@link FlagOptions#dataDir}. */
final class ConfigFileOption {
  @Option(
      names = "--config-file",
      paramLabel = "FILE",
      description = "Server configuration file to read settings from, such as data-dir.")
  private Path file;
}
