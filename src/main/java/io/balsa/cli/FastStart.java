package io.balsa.cli;

import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives a server or a load that was started with {@code java -jar balsa.jar} its {@link
 * JvmOptions}, which a running JVM cannot take. The process replaces its program by the same JVM
 * with these options, and keeps its id. This costs a tenth of the CPU time of a start, and saves a
 * third or more.
 *
 * <p>Only on Linux, and with a HotSpot JVM.
 */
public final class FastStart {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");
  private static final String JVM = "/proc/self/exe";
  private static final String DEV = "dev";
  private static final String BENCH = "bench";
  private static final List<String> COMMANDS = List.of("server", DEV, BENCH);
  private static final String JNA_DIRECTORY = "jna.tmpdir";
  private static final String JNA_LIBRARIES = "jna.platform.library.path";
  private static final List<String> OPTION_VARIABLES =
      List.of("JDK_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS");

  private FastStart() {}

  /** Returns if there is nothing to gain, or if the program cannot be replaced. */
  public static void apply(String[] arguments, Map<String, String> environment) {
    if (arguments.length == 0
        || !COMMANDS.contains(arguments[0])
        || !Files.exists(COMMAND_LINE)
        || !System.getProperty("java.vm.name").endsWith("Server VM")) {
      return;
    }
    try {
      String[] running = Files.readString(COMMAND_LINE, Charset.defaultCharset()).split("\0", -1);
      List<String> command = List.of(running).subList(0, running.length - 1);
      JvmOptions options =
          new JvmOptions(
              ThisProgram.jar().filter(ClassArchive::isCurrent).map(ClassArchive::of),
              Runtime.getRuntime().availableProcessors(),
              Runtime.getRuntime().maxMemory());
      faster(command, environment, options).ifPresent(FastStart::replaceProgram);
    } catch (IOException e) {
      // The member starts as it is.
    }
  }

  /** The command line with the options that it lacks; empty if there are none. */
  static Optional<List<String>> faster(
      List<String> command, Map<String, String> environment, JvmOptions options) {
    int jar = command.indexOf("-jar");
    if (jar < 0 || jar + 2 >= command.size()) {
      return Optional.empty();
    }
    List<String> chosen = new ArrayList<>(command.subList(1, jar));
    OPTION_VARIABLES.forEach(name -> chosen.add(environment.getOrDefault(name, "")));
    List<String> faster = new ArrayList<>(command);
    String name = command.get(jar + 2);
    // The second compiler of a short load would take a processor from the store that it measures.
    boolean isBrief = name.equals(DEV) || (name.equals(BENCH) && options.isSmall());
    boolean isChanged = faster.addAll(1, options.missing(chosen, isBrief));
    return isChanged ? Optional.of(faster) : Optional.empty();
  }

  private static void replaceProgram(List<String> command) {
    // JNA would make a directory in the home of the user, which the user of a container lacks.
    System.getProperties().putIfAbsent(JNA_DIRECTORY, System.getProperty("java.io.tmpdir"));
    // It would also run ldconfig to find libraries, though the function is in this process.
    System.getProperties().putIfAbsent(JNA_LIBRARIES, "");
    try {
      NativeLibrary.getInstance(null)
          .getFunction("execv")
          .invokeInt(new Object[] {JVM, command.toArray(String[]::new)});
    } catch (LinkageError e) {
      // No place for JNA's library, for instance: the member starts as it is.
    }
  }
}
