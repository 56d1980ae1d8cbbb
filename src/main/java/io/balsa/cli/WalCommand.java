package io.balsa.cli;

import io.balsa.config.BadSettingException;
import io.balsa.engine.disk.ValueInspector;
import io.balsa.storage.WalInspector;
import io.balsa.storage.WalInspector.Report;
import io.balsa.storage.WalInspector.Verdict;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.LocalFileSystem;
import io.balsa.storage.file.StorageException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads the data directory of a stopped member, or a copy of one, without changing it. */
@Command(name = "wal", description = "Inspect or verify a data directory.")
final class WalCommand {
  private static final String EXIT_CODES =
      "Exit code: 0 no corruption, or only a torn tail of the log, which is normal after a crash;"
          + " 1 durable data is corrupt; 2 the directory cannot be read.";

  private static final String DIR = "Data directory." + FlagOptions.DATA_DIR_DEFAULT;

  @Spec private CommandSpec spec;

  private final Map<String, String> environment;

  WalCommand(Map<String, String> environment) {
    this.environment = environment;
  }

  @Command(description = "Print the contents of a data directory.", footer = EXIT_CODES)
  int inspect(
      @Parameters(paramLabel = "DIR", arity = "0..1", description = DIR) Path directory,
      @Mixin ConfigFileOption configFile)
      throws Exception {
    return report(directory, WalInspector::inspect, Report::lines);
  }

  @Command(
      description = "Verify the checksum of every record and value in a data directory.",
      footer = EXIT_CODES)
  int verify(
      @Parameters(paramLabel = "DIR", arity = "0..1", description = DIR) Path directory,
      @Mixin ConfigFileOption configFile)
      throws Exception {
    return report(directory, ValueInspector::inspect, Report::findings);
  }

  private interface Inspector {
    Report inspect(FileSystem files, Path directory) throws StorageException;
  }

  private int report(Path argument, Inspector inspector, Function<Report, List<String>> choice)
      throws BadSettingException {
    PrintWriter out = spec.commandLine().getOut();
    CommandSpec command = spec.commandLine().getParseResult().subcommand().commandSpec();
    Path directory = FlagOptions.dataDir(command, argument, environment);
    try {
      Report report = inspector.inspect(new LocalFileSystem(), directory);
      choice.apply(report).forEach(out::println);
      return report.verdict() == Verdict.DAMAGED ? BalsaCommand.FAILED : BalsaCommand.OK;
    } catch (DamagedException e) {
      out.println("damage: " + UsageText.oneLine(e.getMessage()));
      return BalsaCommand.FAILED;
    } catch (StorageException e) {
      throw BadSettingException.of("DIR", directory.toString(), e.getMessage());
    }
  }
}
