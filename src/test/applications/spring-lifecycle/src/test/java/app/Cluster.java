package app;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Job;
import io.balsa.jdk.MemberSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

/** Gives each test a member, and starts applications that are its clients. */
@ExtendWith(OutputCaptureExtension.class)
abstract class Cluster {
  static final Duration YEAR = Duration.ofDays(365);
  private static final String VIRTUAL_THREADS = "spring.threads.virtual.enabled";

  final BalsaMember member =
      BalsaMember.startTemporary(new MemberSettings().listenClientUrls("http://127.0.0.1:0"));
  final String endpoints = "balsa.client.endpoints=http://127.0.0.1:" + member.clientPorts().get(0);

  @EnableAutoConfiguration
  static class Empty {}

  @AfterEach
  void closeMember() {
    member.close();
  }

  SpringApplicationBuilder application(
      ApplicationContextInitializer<GenericApplicationContext> beans) {
    return new SpringApplicationBuilder(Empty.class).properties(endpoints).initializers(beans);
  }

  static Job job(ApplicationContext context, String name) {
    return context.getBean(BalsaStore.class).job(name, YEAR).maxAttempts(1);
  }

  static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
  }

  /** Runs a program in a new JVM, and returns its output. */
  String launch(Class<?> main, int exitCode, String... properties) throws Exception {
    Path log = Files.createTempFile(Path.of("target"), "output", ".log");
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                "-D" + VIRTUAL_THREADS + "=" + Boolean.getBoolean(VIRTUAL_THREADS),
                "-D" + endpoints));
    Stream.of(properties)
        .filter(Objects::nonNull)
        .forEach(property -> command.add("-D" + property));
    command.add(main.getName());
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(process.waitFor(3, TimeUnit.MINUTES)).as("%s", Files.readString(log)).isTrue();
      assertThat(process.exitValue()).as("%s", Files.readString(log)).isEqualTo(exitCode);
      return Files.readString(log);
    } finally {
      process.destroyForcibly();
    }
  }
}
