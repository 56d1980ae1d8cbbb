package io.balsa.cli;

import io.balsa.data.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Writes the {@link ClassArchive} of this jar: runs two members briefly, under a little load. */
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
  private static final List<String> MEMBERS = List.of("n1", "n2");
  private static final long START_SECONDS_MAX = 300;
  private static final long POLL_MILLIS = 100;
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
      Directories.delete(directory);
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

  /**
   * Lists the classes that a leader, a follower and two commands load. It starts two members,
   * because a single member never calls a peer.
   */
  private static void listClasses(Path jar, Path classes, Path directory)
      throws IOException, CommandException, InterruptedException {
    List<String> urls = freeUrls(2 * MEMBERS.size());
    String clients = urls.get(0);
    List<Process> members = new ArrayList<>();
    try {
      for (int i = 0; i < MEMBERS.size(); i++) {
        members.add(member(jar, directory, i, urls));
      }
      for (int i = 0; i < members.size(); i++) {
        awaitServing(members.get(i), URI.create(urls.get(2 * i)).getPort());
      }
      boolean isListed =
          run("put", "key", "value", "--endpoints", clients) // Waits for a leader.
              && load("mixed", clients)
              && load("watch", clients)
              // A range goes through etcd's JSON gateway, which loads hundreds of classes.
              && run("get", "key", "kez", "--endpoints", clients)
              && client(jar, directory, "get", "key", "--endpoints", clients)
              && client(
                  jar,
                  directory,
                  "lock",
                  "run",
                  "key",
                  "--endpoints",
                  clients,
                  "--",
                  JAVA,
                  "-version");
      for (Process member : members) {
        member.toHandle().destroy(); // Process.destroy would close the log too.
      }
      for (Process member : members) {
        member.inputReader(StandardCharsets.UTF_8).transferTo(Writer.nullWriter());
        isListed &= member.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS);
      }
      List<Path> lists =
          Stream.concat(MEMBERS.stream(), Stream.of("get", "lock"))
              .map(name -> list(directory, name))
              .toList();
      if (!isListed || !lists.stream().allMatch(Files::exists)) {
        throw new CommandException("this JVM has not listed the classes of a member");
      }
      merge(lists, classes);
    } finally {
      members.forEach(Process::destroyForcibly);
    }
  }

  /**
   * Starts one of the members.
   *
   * @param urls the client URL and the peer URL of each member
   */
  private static Process member(Path jar, Path directory, int number, List<String> urls)
      throws IOException {
    String name = MEMBERS.get(number);
    return listing(
            jar,
            list(directory, name),
            "server",
            "--name",
            name,
            "--data-dir",
            directory.resolve(name).toString(),
            "--listen-client-urls",
            urls.get(2 * number),
            "--listen-peer-urls",
            urls.get(2 * number + 1),
            "--election-timeout", // Without an archive, a busy machine would lose its leader.
            "5000",
            "--initial-cluster",
            IntStream.range(0, MEMBERS.size())
                .mapToObj(i -> MEMBERS.get(i) + "=" + urls.get(2 * i + 1))
                .collect(Collectors.joining(",")))
        .start();
  }

  private static Path list(Path directory, String name) {
    return directory.resolve(name + ".classes");
  }

  /** A member does not load the classes of the client. */
  private static boolean client(Path jar, Path directory, String... arguments)
      throws IOException, InterruptedException {
    Process command =
        listing(jar, list(directory, arguments[0]), arguments)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      return command.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS);
    } finally {
      command.destroyForcibly();
    }
  }

  /**
   * Joins lists of classes. The JVM takes no line and no id twice. Only classes with a source,
   * which no built-in loader has loaded, need ids.
   */
  private static void merge(List<Path> lists, Path to) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Path list : lists) {
      lines.addAll(Files.readAllLines(list));
    }
    Files.write(
        to,
        lines.stream()
            .filter(line -> !line.contains(" source: "))
            // A line with an @ links classes, and the JVM leaves out a linked class of Java 5.
            .filter(line -> !(line.startsWith("@") && line.contains("picocli/")))
            .map(line -> line.replaceFirst(" id: \\d+$", ""))
            .distinct()
            .toList());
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
    return run(
        "bench", workload, "--endpoints", clients, "--warm-up", "0", "--seconds", "1", "--json");
  }

  /** Runs a command in this JVM. */
  private static boolean run(String... arguments) {
    Streams errorsOnly =
        new Streams(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            System.err,
            false,
            false);
    return BalsaCommand.run(arguments, Map.of(), errorsOnly) == BalsaCommand.OK;
  }

  /** Waits until the member accepts connections on its client port. */
  private static void awaitServing(Process member, int port)
      throws CommandException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS_MAX);
    while (!isListening(port)) {
      if (member.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        Stream<String> log = member.inputReader(StandardCharsets.UTF_8).lines();
        throw new CommandException(
            "a member did not start: " + log.reduce((earlier, later) -> later).orElse("no word"));
      }
      if (System.nanoTime() - deadline > 0) {
        throw new CommandException("a member did not start within " + START_SECONDS_MAX + " s");
      }
    }
  }

  private static boolean isListening(int port) {
    try (Socket socket = new Socket(LOOPBACK, port)) {
      return socket.isConnected();
    } catch (IOException refused) {
      return false;
    }
  }

  private static List<String> freeUrls(int count) throws IOException {
    Set<String> urls = new LinkedHashSet<>(); // The same port may be offered twice.
    while (urls.size() < count) {
      try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK))) {
        urls.add("http://" + LOOPBACK + ":" + socket.getLocalPort());
      }
    }
    return List.copyOf(urls);
  }
}
