package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Ports;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Tests all commands with values that resemble a help option, and with URLs in place of paths. */
@Tag("slow")
class ArgumentValuesTest {
  private static final List<String> LIKE_HELP =
      List.of("-h db.example -p 5432", "-hT7x9Qz", "-h ", "-h=false", "--help=false", "-Vx");
  private static final String URL = "s3://backups/orders/a.db";
  // Ends the parsing with a usage error, unless the parser has found a request for help.
  private static final String UNKNOWN_FLAG = "--xyzzy";

  @TempMember private static TestMember member;
  @TempDir private Path directory;

  static Stream<CommandSpec> commands() {
    OutputStream none = OutputStream.nullOutputStream();
    Streams streams = new Streams(InputStream.nullInputStream(), none, none, false, false);
    return withSubcommands(BalsaCommand.all(Map.of(), streams));
  }

  private static Stream<CommandSpec> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec()),
        command.getSubcommands().values().stream().flatMap(ArgumentValuesTest::withSubcommands));
  }

  /** Runs the command with this many ordinary positional arguments, and then the given words. */
  private static Console run(CommandSpec command, int positionals, String... words) {
    List<String> all = new ArrayList<>(List.of(command.qualifiedName().split(" ")));
    all.remove(0);
    all.addAll(Collections.nCopies(positionals, "1"));
    all.addAll(List.of(words));
    return Console.run(all.toArray(String[]::new));
  }

  private static void assertRefused(Console console, Object input) {
    assertThat(console.exitCode()).as("%s: %s", input, console).isEqualTo(2);
    assertThat(console.out()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void noPositionalValueIsTakenForHelp(CommandSpec command) {
    for (int before = 0; before <= command.positionalParameters().size(); before++) {
      for (String value : LIKE_HELP) {
        assertRefused(run(command, before, value), command.qualifiedName() + " " + value);
      }
    }
    if (!command.positionalParameters().isEmpty()) {
      assertRefused(run(command, 1, "-help"), command.qualifiedName());
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void noOptionsValueIsTakenForHelp(CommandSpec command) {
    for (OptionSpec option : command.options()) {
      if (!option.usageHelp() && !option.versionHelp()) {
        Console console = run(command, 0, option.longestName(), "-hT7x9Qz", UNKNOWN_FLAG);

        assertRefused(console, command.qualifiedName() + " " + option.longestName());
        assertThat(console.err()).doesNotContain("needs a value");
      }
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void aHelpOptionInPlaceOfALaterValueIsAUsageError(CommandSpec command) {
    for (int before = 1; before < command.positionalParameters().size(); before++) {
      assertThat(run(command, before, "-h").exitCode()).as(command.qualifiedName()).isEqualTo(2);
    }
    for (OptionSpec option : command.options()) {
      if (option.arity().min() > 0) {
        Console console = run(command, 0, option.longestName(), "-h");

        assertThat(console.exitCode()).as("%s: %s", option.longestName(), console).isEqualTo(2);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("commands")
  void aWholeArgumentAsksForHelp(CommandSpec command) {
    for (String word : List.of("-h", "--help", "-help", "--help=true")) {
      Console console = run(command, 0, word);

      assertThat(console.exitCode()).as("%s: %s", word, console).isZero();
      assertThat(console.out()).startsWith("Usage: " + command.qualifiedName()).contains("-h");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "put k v -h, Usage: balsa put",
    "status --json -help, Usage: balsa status",
    "server -name n1 -help, Usage: balsa server",
    "-h put, Usage: balsa [",
    "-hV, Usage: balsa [",
    "-Vh, Usage: balsa [",
    "-V, 'balsa '",
    "--version=true, 'balsa '"
  })
  void otherRequestsForHelpOrTheVersion(String line, String start) {
    Console console = Console.run(line.split(" "));

    assertThat(console.out()).startsWith(start);
    assertThat(console.exitCode()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-h db.example -p 5432", "-h", "--help", "-help"})
  void aValueAfterTwoDashesIsWritten(String value) {
    Map<String, String> cluster = Map.of("BALSA_ENDPOINTS", member.url());

    assertThat(Console.run(cluster, "put", "--", "k", value).out()).startsWith("applied");
    assertThat(Console.run(cluster, "get", "k").out()).isEqualTo(value);
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyPathRefusesAUrl(CommandSpec command) {
    List<Console> refusals = new ArrayList<>();
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      if (parameter.paramLabel().matches("FILE|.*DIR")) {
        refusals.add(run(command, parameter.index().min(), URL));
      }
    }
    for (OptionSpec option : command.options()) {
      if (option.type() == Path.class) {
        refusals.add(run(command, 0, option.longestName(), URL));
      }
    }

    for (Console console : refusals) {
      assertRefused(console, command.qualifiedName());
      assertThat(console.err())
          .containsPattern('"' + URL + "\": must be a local (file|directory), not a URL: \\w");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "snapshot save s3://b/a.db, then upload it",
    "snapshot status https://example.com/a.db, download the file first",
    "snapshot status file://nas/a.db, download the file first",
    "snapshot restore S3://b/a.db, restore-from=s3://",
    "snapshot restore pom.xml --data-dir s3://b/data, must be a local directory",
    "snapshot restore pom.xml --config-file gs://b/a.yaml, download the file first",
    "dev --data-dir s3://b/data, must be a local directory",
    "dev --machines a.B --machine-class-path s3://b/a.jar, download the file first",
    "server --config-file s3://b/a.yaml, download the file first"
  })
  void theRefusalOfAUrlSaysWhatToDo(String line, String advice) {
    Console console = Console.run(line.split(" "));

    assertRefused(console, line);
    assertThat(console.err()).contains("not a URL", advice);
  }

  @Test
  void variablesRefuseAUrlToo() {
    Map<String, String> variables =
        Map.of("BALSA_CACERT", URL, "BALSA_DATA_DIR", URL, "BALSA_ENDPOINTS", Ports.freeUrl());

    assertThat(Console.run(variables, "status").err()).contains("BALSA_CACERT", "not a URL");
    assertThat(Console.run(variables, "recover").err()).contains("BALSA_DATA_DIR", "not a URL");
  }

  @Test
  void aFileUrlNamesALocalFile() {
    Path file = directory.resolve("a b.db");
    String url = file.toUri().toString();

    Console save = Console.run("snapshot", "save", "--endpoints", member.url(), url);

    assertThat(save.exitCode()).as(save.err()).isZero();
    assertThat(file).isNotEmptyFile();
    assertThat(Console.run("snapshot", "status", url).exitCode()).isZero();
  }
}
