package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FastStartTest {
  private static final Path ARCHIVE = Path.of("/opt/balsa.jsa");

  private static List<String> faster(Map<String, String> environment, String... command) {
    return faster(4, environment, command);
  }

  private static List<String> faster(
      int processors, Map<String, String> environment, String... command) {
    JvmOptions options = new JvmOptions(Optional.of(ARCHIVE), processors, 512 << 20);
    return FastStart.faster(List.of(command), environment, options).orElse(null);
  }

  @Test
  void theArchiveComesBeforeTheOptionsOfTheOperatorWhichWinSo() {
    assertThat(faster(Map.of(), "java", "-Xmx1g", "-jar", "balsa.jar", "server", "--name", "a b"))
        .containsExactly(
            "java",
            "-XX:SharedArchiveFile=/opt/balsa.jsa",
            "-Xlog:cds*=off",
            "-Xmx1g",
            "-jar",
            "balsa.jar",
            "server",
            "--name",
            "a b");
  }

  @Test
  void aClusterForDevelopmentHasTheFirstCompilerUnlessTheOperatorChose() {
    String first = "-XX:TieredStopAtLevel=1";
    assertThat(faster(Map.of(), "java", "-jar", "balsa.jar", "dev")).contains(first);
    assertThat(faster(Map.of(), "java", "-jar", "balsa.jar", "server")).doesNotContain(first);
    assertThat(faster(Map.of(), "java", "-XX:-TieredCompilation", "-jar", "balsa.jar", "dev"))
        .isNotNull()
        .doesNotContain(first);
  }

  @Test
  void aLoadHasTheFirstCompilerOnlyOnFewProcessors() {
    String first = "-XX:TieredStopAtLevel=1";
    assertThat(faster(2, Map.of(), "java", "-jar", "balsa.jar", "bench", "put")).contains(first);
    assertThat(faster(4, Map.of(), "java", "-jar", "balsa.jar", "bench", "put"))
        .doesNotContain(first);
  }

  @Test
  void onFewProcessorsTheSecondCompilerInlinesLessUnlessTheOperatorChose() {
    String less = "-XX:FreqInlineSize=100";
    assertThat(faster(2, Map.of(), "java", "-jar", "balsa.jar", "server")).contains(less);
    assertThat(faster(4, Map.of(), "java", "-jar", "balsa.jar", "server")).doesNotContain(less);
    for (String own :
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:CompileThreshold=500",
            "-XX:MaxInlineLevel=9",
            "-Xint")) {
      assertThat(faster(2, Map.of(), "java", own, "-jar", "balsa.jar", "server"))
          .isNotNull()
          .doesNotContain(less);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-XX:SharedArchiveFile=own.jsa",
        "-XX:ArchiveClassesAtExit=own.jsa",
        "-Xshare:off",
        "-javaagent:agent.jar",
        "-agentlib:jdwp=transport=dt_socket,server=y"
      })
  void anArchiveOrAgentOfTheOperatorStays(String option) {
    assertThat(faster(Map.of(), "java", option, "-jar", "balsa.jar", "server")).isNull();
    assertThat(faster(Map.of("JDK_JAVA_OPTIONS", option), "java", "-jar", "balsa.jar", "server"))
        .isNull();
  }

  @Test
  void thisJvmTakesAllOptionsWithoutAWord(@TempDir Path directory) throws Exception {
    Path cut = Files.write(directory.resolve("balsa.jsa"), new byte[100]);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(new JvmOptions(Optional.of(cut), 2, 512 << 20).missing(List.of(), false));
    command.addAll(List.of("-Xmx512m", "-version"));

    Process java =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();

    assertThat(java.getInputStream()).as("standard output").isEmpty();
    assertThat(java.waitFor()).isZero();
  }

  @Test
  void aMemberStartedByItsMainClassStaysAsItIs() {
    assertThat(faster(Map.of(), "java", "-cp", "balsa.jar", "io.balsa.Main", "server")).isNull();
  }

  @Test
  void onFewProcessorsTheYoungGenerationIsBoundedUnlessTheOperatorChose() {
    String bound = "-XX:MaxNewSize=96m";
    assertThat(
            faster(
                2,
                Map.of(),
                "java",
                "-Xlog:gc",
                "-XX:G1HeapRegionSize=16m",
                "-jar",
                "balsa.jar",
                "server"))
        .contains(bound);
    assertThat(faster(4, Map.of(), "java", "-jar", "balsa.jar", "server")).doesNotContain(bound);
    assertThat(new JvmOptions(Optional.empty(), 2, 128 << 20).missing(List.of(), false))
        .doesNotContain(bound);
    for (String own :
        List.of("-XX:+UseZGC", "-Xmn200m", "-XX:NewRatio=3", "-XX:MaxGCPauseMillis=9")) {
      assertThat(faster(2, Map.of("JAVA_TOOL_OPTIONS", own), "java", "-jar", "balsa.jar", "server"))
          .doesNotContain(bound);
    }
  }

  @Test
  void aCommandThatNamesItsArchiveGetsTheOtherOptions() {
    assertThat(
            faster(
                2,
                Map.of(),
                "java",
                "-XX:SharedArchiveFile=own.jsa",
                "-jar",
                "balsa.jar",
                "server"))
        .contains("-XX:FreqInlineSize=100", "-XX:MaxNewSize=96m")
        .doesNotContain("-XX:SharedArchiveFile=/opt/balsa.jsa");
  }

  @ParameterizedTest
  @ValueSource(strings = {"server", "dev"})
  void theProgramIsReplacedOnlyOnce(String command) {
    List<String> replaced = faster(2, Map.of(), "java", "-jar", "balsa.jar", command);

    assertThat(faster(2, Map.of(), replaced.toArray(String[]::new))).isNull();
  }
}
