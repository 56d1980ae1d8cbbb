package io.balsa.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Writes the {@link ClassArchive} of this jar: runs a member for a moment, under a little load. */
@Command(
    name = "archive",
    description = {
      "Create a class archive (AppCDS) next to the jar, so that members and commands start faster.",
      "The archive is specific to this jar and JVM: recreate it when either changes."
    })
final class ArchiveCommand implements Callable<Integer> {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final String LOOPBACK = "127.0.0.1";
  private static final String SETTINGS = "(BALSA|ETCD)_.*|.*JAVA.*_OPTIONS|NOTIFY_SOCKET";
  private static final String SERVING = " serving ";
  private static final long STOP_SECONDS_MAX = 60;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() throws Exception {
    Path jar =
        ThisProgram.jar()
            .orElseThrow(() -> new CommandException("only balsa.jar can have a class archive"));
    Path archive = ClassArchive.of(jar);
    Path part = archive.resolveSibling(archive.getFileName() + ".part");
    Path directory = Files.createTempDirectory("balsa-archive");
    try {
      Files.deleteIfExists(part);
      Path classes = directory.resolve("classes");
      listClasses(jar, classes, directory);
      dump(jar, classes, part);
      ClassArchive.stamp(part, jar);
      try (FileChannel file = FileChannel.open(part)) {
        file.force(true); // A JVM crashes if half of its archive is missing.
      }
      Files.move(
          part, archive, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new CommandException("cannot write " + archive + ": " + e);
    } finally {
      Files.deleteIfExists(part);
      delete(directory);
    }
    spec.commandLine().getOut().println("class archive written to " + archive);
    return BalsaCommand.OK;
  }

  /** A whole archive, which loads faster than one on top of the JDK's and takes old class files. */
  private static void dump(Path jar, Path classes, Path archive)
      throws IOException, CommandException, InterruptedException {
    Process dump =
        java(
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + classes,
                "-XX:SharedArchiveFile=" + archive,
                "-cp",
                jar.toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      if (dump.waitFor() != 0 || !Files.exists(archive)) {
        throw new CommandException("this JVM has written no class archive");
      }
    } finally {
      dump.destroyForcibly();
    }
  }

  private static void listClasses(Path jar, Path classes, Path directory)
      throws IOException, CommandException, InterruptedException {
    String clients = "http://" + LOOPBACK + ":" + freePort();
    Process member =
        listing(
                jar,
                classes,
                "server",
                "--data-dir",
                directory.resolve("data").toString(),
                "--listen-client-urls",
                clients,
                "--listen-peer-urls",
                "http://" + LOOPBACK + ":" + freePort())
            .start();
    try (BufferedReader log =
        new BufferedReader(
            new InputStreamReader(member.getInputStream(), StandardCharsets.UTF_8))) {
      awaitServing(log);
      Path ofCommand = directory.resolve("command-classes");
      boolean isLoaded =
          load("mixed", clients) && load("watch", clients) && put(jar, ofCommand, clients);
      member.toHandle().destroy(); // Process.destroy would close the log too.
      while (log.readLine() != null) {
        // Until the member has ended.
      }
      if (!isLoaded
          || !member.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)
          || !Files.exists(classes)) {
        throw new CommandException("this JVM has not listed the classes of a member");
      }
      merge(ofCommand, classes);
    } finally {
      member.destroyForcibly();
    }
  }

  /** A member does not load the classes of the client. */
  private static boolean put(Path jar, Path classes, String clients)
      throws IOException, InterruptedException {
    Process put =
        listing(jar, classes, "put", "key", "value", "--endpoints", clients)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      return put.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS) && Files.exists(classes);
    } finally {
      put.destroyForcibly();
    }
  }

  /**
   * Adds one list of classes to another. The JVM takes no line and no id twice. Only classes with a
   * source, which no built-in loader has loaded, need ids.
   */
  private static void merge(Path from, Path to) throws IOException {
    List<String> lines =
        Stream.concat(Files.readAllLines(to).stream(), Files.readAllLines(from).stream())
            .filter(line -> !line.contains(" source: "))
            .map(line -> line.replaceFirst(" id: \\d+$", ""))
            .distinct()
            .toList();
    Files.write(to, lines);
  }

  /** A command that lists the classes that it loads. */
  private static ProcessBuilder listing(Path jar, Path classes, String... arguments) {
    ProcessBuilder builder =
        java(
            "-Xshare:off",
            "-XX:TieredStopAtLevel=1",
            "-XX:DumpLoadedClassList=" + classes,
            "-Xlog:disable",
            "-jar",
            jar.toString());
    builder.command().addAll(List.of(arguments));
    return builder;
  }

  /** A JVM without the settings of the operator's member, whose ports and files may be in use. */
  private static ProcessBuilder java(String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(JAVA).redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    builder.environment().keySet().removeIf(name -> name.matches(SETTINGS));
    return builder;
  }

  private static boolean load(String workload, String clients) {
    String[] bench = {
      "bench", workload, "--endpoints", clients, "--warm-up", "0", "--seconds", "1", "--json"
    };
    Streams errorsOnly =
        new Streams(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            System.err,
            false,
            false);
    return BalsaCommand.run(bench, Map.of(), errorsOnly) == BalsaCommand.OK;
  }

  private static void awaitServing(BufferedReader log) throws IOException, CommandException {
    List<String> lines = new ArrayList<>();
    for (String line = log.readLine(); line != null; line = log.readLine()) {
      if (line.contains(SERVING)) {
        return;
      }
      lines.add(line);
    }
    throw new CommandException(
        "a member did not start: " + (lines.isEmpty() ? "no word" : lines.get(lines.size() - 1)));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK))) {
      return socket.getLocalPort();
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
