package io.balsa.cli;

import io.balsa.config.TemporaryStore;
import io.balsa.data.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Writes the {@link AotCache}s of this jar, from recordings of a server and of its commands. */
@Command(
    name = "archive",
    description = {
      "Create AOT caches next to the jar, so that members and commands are fast from their start.",
      "It takes about a minute. The caches are specific to this jar and JVM: recreate them when"
          + " either changes."
    })
final class ArchiveCommand implements Callable<Integer> {
  private static final Duration POLL = Duration.ofMillis(100);
  private static final List<String> COMMANDS =
      List.of(
          "put key value",
          "get key",
          "get key --prefix --json",
          "del key",
          "status",
          "member list",
          "job list",
          "lock run key -- java -version");
  private static final List<String> WORKLOADS =
      List.of(
          "lock --seconds 1",
          "watch --seconds 1",
          "mixed --reads 50 --seconds 5",
          "mixed --reads 50 --seconds 4 --in-flight 2");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    Path jar =
        ThisProgram.jar()
            .orElseThrow(() -> new CommandException("only balsa.jar can have AOT caches"));
    // The part files come first, so that a missing permission shows before the training.
    try (PartFile members = new PartFile(AotCache.MEMBERS.beside(jar));
        PartFile commands = new PartFile(AotCache.COMMANDS.beside(jar));
        AotRecorder recorder = new AotRecorder(jar)) {
      AotRecorder.Jvm training = record(recorder);
      recorder.create(AotCache.COMMANDS, commands.path());
      training.await();
      recorder.create(AotCache.MEMBERS, members.path());
      members.complete();
      commands.complete();
    } catch (IOException e) {
      throw new CommandException("cannot write the AOT caches beside " + jar + ": " + e);
    }
    for (AotCache cache : AotCache.values()) {
      spec.commandLine().getOut().println("AOT cache written to " + cache.beside(jar));
    }
    return BalsaCommand.OK;
  }

  /** Records the commands, and returns the server's JVM when it has begun its own training. */
  private static AotRecorder.Jvm record(AotRecorder recorder)
      throws IOException, CommandException, InterruptedException {
    List<String> urls = TemporaryStore.freeUrls(2);
    String clientUrl = urls.getFirst();
    Map<String, String> settings =
        Map.of("BALSA_LISTEN_CLIENT_URLS", clientUrl, "BALSA_LISTEN_PEER_URLS", urls.getLast());
    AotRecorder.Jvm server = recorder.record(AotCache.MEMBERS, settings, List.of("server"));
    while (!isListening(URI.create(clientUrl))) {
      server.checkRunningAfter(POLL);
    }
    AotRecorder.Jvm commands =
        recorder.record(AotCache.COMMANDS, Map.of("BALSA_ENDPOINTS", clientUrl), COMMANDS);
    for (String workload : WORKLOADS) {
      bench(workload, clientUrl);
    }
    commands.await();
    try (OutputStream input = server.process().getOutputStream()) {
      input.write('\n');
    }
    return server;
  }

  /** Calls etcd's gRPC API, which the training inside the server's JVM has no client for. */
  private static void bench(String workload, String clientUrl) throws CommandException {
    String line = "bench %s --endpoints %s --warm-up 0 --keys 100 --json";
    Streams errorsOnly =
        new Streams(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            System.err,
            false,
            false);
    String[] arguments = Text.format(line, workload, clientUrl).split(" ");
    if (BalsaCommand.run(arguments, Map.of(), errorsOnly) != BalsaCommand.OK) {
      throw new CommandException("the training member has not served the workload " + workload);
    }
  }

  private static boolean isListening(URI url) {
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }
}
