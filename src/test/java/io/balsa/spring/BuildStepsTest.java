package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Output;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplicationAotProcessor;

/** Tests Balsa in Spring's real AOT processing and training run, each in its own JVM. */
@Tag("slow")
class BuildStepsTest {
  private static final String APPLICATION = BuiltApplication.class.getName();
  private static final String CLASS_PATH = System.getProperty("java.class.path");
  private static final String MEMBER = "-Dbalsa.autoconfigure=member";
  private static final String CLIENT = "-Dbalsa.autoconfigure=client";
  private static final String MANAGED = "-Dbalsa.member.membership=managed";
  private static final String NO_CLIENT_PORT = "-Dbalsa.member.listen-client-urls=none";
  private static final String NO_HEALTH = "-Dmanagement.health.balsa.enabled=false";
  private static final String OWN_MEMBER = "-Dapp.own-member=true";
  private static final String GUIDES = "-Dapp.guides=true";
  private static final String TRAINING = "-Dspring.context.exit=onRefresh";
  private static final String IGNORED = "ignoring balsa.autoconfigure";
  private static final Map<List<String>, Path> PROCESSED = new HashMap<>();

  @TempDir private static Path builds;
  @TempDir private Path directory;

  @Test
  void aWaitingInstanceRefusesTrafficThoughItsBuildWasNotManaged() throws IOException {
    String own = Ports.freeUrl();

    Output run =
        runProcessed(
            List.of(MEMBER),
            MEMBER,
            MANAGED,
            NO_CLIENT_PORT,
            "-Dbalsa.member.listen-peer-urls=" + own,
            "-Dbalsa.member.seeds=" + own + "," + Ports.freeUrl() + "," + Ports.freeUrl());

    assertThat(run.ok()).contains("readiness=REFUSING_TRAFFIC").doesNotContain(IGNORED);
  }

  @Test
  void anUnmanagedMemberLeavesReadinessAloneThoughItsBuildWasManaged() throws IOException {
    Output run =
        runProcessed(
            List.of(MEMBER, MANAGED, NO_HEALTH),
            MEMBER,
            NO_CLIENT_PORT,
            "-Dbalsa.member.listen-peer-urls=" + Ports.freeUrl(),
            "-Dbalsa.health.strict=read-only-if-managed");

    assertThat(run.ok()).contains("readiness=ACCEPTING_TRAFFIC");
  }

  @Test
  void healthIsSwitchedAtRunTime() throws IOException {
    String temporary = "-Dbalsa.autoconfigure=temporary";

    assertThat(runProcessed(List.of(MEMBER), temporary, NO_HEALTH).ok())
        .contains("hasHealth=false");
    assertThat(runProcessed(List.of(MEMBER, MANAGED, NO_HEALTH), temporary).ok())
        .contains("hasHealth=true");
  }

  @Test
  void aBuildForAMemberDoesNotStartOneWhereNoneIsWanted() throws IOException {
    String port = "-Dbalsa.member.listen-peer-urls=" + Ports.freeUrl();

    assertRefused(
        runProcessed(List.of(MEMBER), CLIENT, NO_CLIENT_PORT, port),
        "found 'client', but AOT processing ran with member or temporary");
    assertRefused(
        runProcessed(List.of(MEMBER), "-Dbalsa.autoconfigure=false", NO_CLIENT_PORT, port),
        "found 'false', but AOT processing ran with member or temporary");
    assertThat(directory.resolve("balsa-data")).doesNotExist();
  }

  @Test
  void aBuildForAClientDoesNotPassForAMember() throws IOException {
    assertRefused(
        runProcessed(List.of(CLIENT), MEMBER),
        "found 'member', but AOT processing ran with client");
    assertThat(runProcessed(List.of(CLIENT), MEMBER, noCluster()).ok()).contains(IGNORED);
  }

  @Test
  void aClientThatCannotBeSwitchedOffWarns() throws IOException {
    assertThat(runProcessed(List.of(CLIENT), CLIENT, noCluster()).ok()).doesNotContain(IGNORED);
    assertThat(runProcessed(List.of(CLIENT), noCluster()).ok()).contains(IGNORED, "hasHealth=true");
  }

  @Test
  void aBuildWithoutTheSwitchWarnsAndRefusesAManagedMemberOfItsOwn() throws IOException {
    assertThat(runProcessed(List.of(OWN_MEMBER)).ok()).doesNotContain(IGNORED);
    assertThat(runProcessed(List.of(OWN_MEMBER), MEMBER).ok()).contains(IGNORED);
    assertRefused(
        runProcessed(List.of(OWN_MEMBER), MEMBER, MANAGED),
        "found 'member', but AOT processing ran without Balsa's auto-configuration");
  }

  @Test
  void aManagedMemberOfItsOwnStillDrivesReadinessIfOnlyTheBuildHadTheSwitch() throws IOException {
    Output run = runProcessed(List.of(MEMBER, OWN_MEMBER), MANAGED);

    assertThat(run.ok()).contains(IGNORED, "readiness=REFUSING_TRAFFIC");
  }

  @Test
  void theGuidesBeansPassATrainingRunThatStartsNoMember() {
    assertThat(run(CLASS_PATH, MEMBER, MANAGED, GUIDES, TRAINING, APPLICATION).ok())
        .contains("starting no member", "colour=blue")
        .doesNotContain("readiness=", "WARN");
    assertThat(directory.resolve("balsa-data")).doesNotExist();
  }

  @Test
  void aTrainingRunAfterAotProcessingNeedsNoSwitch() throws IOException {
    assertThat(runProcessed(List.of(MEMBER), TRAINING).ok()).contains("starting no member");
  }

  @Test
  void theGuidesBeansPassTheTrainingRunOfAClientWithoutACluster() {
    String timeout = "-Dbalsa.client.request-timeout=1s";

    assertThat(run(CLASS_PATH, CLIENT, noCluster(), timeout, GUIDES, TRAINING, APPLICATION).ok())
        .contains("colour=blue");
  }

  @Test
  void aClientStillUsesAClusterThatItReachesInATrainingRun() {
    try (BalsaMember member =
        BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"))) {
      member.put("settings/colour", "red");
      String cluster = "-Dbalsa.client.endpoints=http://127.0.0.1:" + member.clientPorts().get(0);
      String timeout = "-Dbalsa.client.request-timeout=2m"; // The first call loads many classes.

      assertThat(run(CLASS_PATH, CLIENT, cluster, timeout, GUIDES, TRAINING, APPLICATION).ok())
          .contains("colour=red");
    }
  }

  private static String noCluster() {
    return "-Dbalsa.client.endpoints=" + Ports.freeUrl();
  }

  private static void assertRefused(Output run, String reason) {
    assertThat(run.out()).contains("balsa.autoconfigure: " + reason);
    assertThat(run.exitCode()).isNotZero();
  }

  private Output runProcessed(List<String> atBuildTime, String... atRunTime) throws IOException {
    if (!PROCESSED.containsKey(atBuildTime)) {
      PROCESSED.put(atBuildTime, process(atBuildTime));
    }
    List<String> words = new ArrayList<>(List.of(atRunTime));
    words.addAll(List.of("-Dspring.aot.enabled=true", APPLICATION));
    return run(
        CLASS_PATH + File.pathSeparator + PROCESSED.get(atBuildTime), words.toArray(String[]::new));
  }

  /** Does what the goal process-aot of Spring's Maven plugin does, and returns its classes. */
  private Path process(List<String> properties) throws IOException {
    Path build = Files.createTempDirectory(builds, "aot");
    Path sources = build.resolve("sources");
    Path classes = build.resolve("classes");
    List<String> words = new ArrayList<>(properties);
    words.addAll(
        List.of(
            SpringApplicationAotProcessor.class.getName(),
            APPLICATION,
            sources.toString(),
            classes.toString(),
            classes.toString(),
            "app",
            "app"));
    run(CLASS_PATH, words.toArray(String[]::new)).ok();

    List<String> javac = new ArrayList<>(List.of("-proc:none", "-nowarn", "-parameters"));
    javac.addAll(
        List.of("-cp", CLASS_PATH + File.pathSeparator + classes, "-d", classes.toString()));
    try (Stream<Path> files = Files.walk(sources)) {
      files.filter(Files::isRegularFile).forEach(file -> javac.add(file.toString()));
    }
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, javac.toArray(String[]::new)))
        .isZero();
    return classes;
  }

  private Output run(String classPath, String... words) {
    ProcessBuilder java =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/java",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Dlogging.config=classpath:log4j2-stderr.xml",
            "-cp",
            classPath);
    java.command().addAll(List.of(words));
    return Subprocess.run(java.directory(directory.toFile()).redirectErrorStream(true));
  }
}
