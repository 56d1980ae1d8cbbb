package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests an order of events that real signals seldom have. The suite lock-run has the others. */
@Tag("extended")
@EnabledOnOs(OS.LINUX)
class CommandSupervisorTest {
  /** A SIGTERM that the JVM reports just after the supervisor has first looked for it. */
  private static final class LateSignal extends CompletableFuture<Integer> {
    @Override
    public boolean isDone() {
      return !complete(15);
    }
  }

  @Test
  void aSignalThatIsReportedAfterTheCommandsExitStillStopsItsWorker() throws Exception {
    ProcessTree tree =
        new ProcessTree(new ProcessBuilder("sh", "-c", "sleep 600 > /dev/null 2>&1 & echo $!"));
    long pid = Long.parseLong(tree.child().inputReader(StandardCharsets.UTF_8).readLine());
    ProcessHandle worker = ProcessHandle.of(pid).orElseThrow();
    StopSignals signals = new StopSignals(new LateSignal(), new CompletableFuture<>());
    PrintWriter err = new PrintWriter(Writer.nullWriter());
    try {
      int exitCode = new CommandSupervisor(tree, signals, new CompletableFuture<>(), err).await(0);

      assertThat(exitCode).isZero();
      assertThat(ProcessTree.isRunning(worker)).isFalse();
    } finally {
      worker.destroyForcibly();
    }
  }
}
