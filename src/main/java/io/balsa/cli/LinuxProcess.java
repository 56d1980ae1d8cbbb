package io.balsa.cli;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The facts about a process that Linux shows in {@code /proc}, and {@link ProcessHandle} lacks.
 *
 * @param session the process ID of the leader of its session
 * @param isZombie whether it has ended, and only waits for its parent to collect the exit code
 * @param isInForeground whether it is in its terminal's foreground group, which Ctrl-C signals
 * @param startTicks when it started, in clock ticks since the boot
 */
record LinuxProcess(
    long pid,
    long parentPid,
    long session,
    boolean isZombie,
    boolean isInForeground,
    long startTicks) {
  private static final File PROC = new File("/proc");
  private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");

  /** Reads a process. The result is empty if the process is gone, and on other systems. */
  static Optional<LinuxProcess> of(long pid) {
    String stat = IS_LINUX ? read(pid, "stat") : "";
    if (stat.isEmpty()) {
      return Optional.empty();
    }
    // These are the fields from the third on in proc_pid_stat(5). The name before them is any text.
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", 21);
    // The state is that of the main thread, which other threads can outlive.
    boolean isZombie = "ZX".contains(fields[0]) && Long.parseLong(fields[17]) <= 1;
    boolean isInForeground = fields[2].equals(fields[5]);
    return Optional.of(
        new LinuxProcess(
            pid,
            Long.parseLong(fields[1]),
            Long.parseLong(fields[3]),
            isZombie,
            isInForeground,
            Long.parseLong(fields[19])));
  }

  /** Lists the running processes that are not older than this one, parents first. */
  List<LinuxProcess> younger() {
    return Stream.ofNullable(PROC.list())
        .flatMap(Stream::of)
        .filter(name -> Character.isDigit(name.charAt(0)))
        .flatMap(name -> of(Long.parseLong(name)).stream())
        .filter(other -> other.startTicks >= startTicks && !other.isZombie)
        .sorted(
            Comparator.comparingLong(LinuxProcess::startTicks).thenComparingLong(LinuxProcess::pid))
        .toList();
  }

  /** Returns the environment with which it started, or nothing if this user may not read it. */
  String environment() {
    return read(pid, "environ");
  }

  private static String read(long pid, String file) {
    try (InputStream in = new FileInputStream(new File(PROC, pid + "/" + file))) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    } catch (IOException goneOrForeign) {
      return "";
    }
  }
}
