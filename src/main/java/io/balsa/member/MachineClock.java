package io.balsa.member;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Identifies the clock that {@link System#nanoTime} reads. */
final class MachineClock {
  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
  // A container may have its own monotonic clock. Older kernels do not have this file.
  private static final Path NAMESPACE = Path.of("/proc/self/ns/time");

  private MachineClock() {}

  /**
   * The name of the clock. Processes with the same name can compare their times. On Linux, all
   * processes since the last boot share one clock; elsewhere each process gets a name of its own.
   */
  static String name() {
    try {
      String namespace =
          Files.isSymbolicLink(NAMESPACE) ? " " + Files.readSymbolicLink(NAMESPACE) : "";
      return Files.readString(BOOT).strip() + namespace;
    } catch (IOException | RuntimeException e) {
      return UUID.randomUUID().toString();
    }
  }
}
