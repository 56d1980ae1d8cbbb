package io.balsa.cli;

import io.balsa.config.BadSettingException;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;

/**
 * A file that replaces its target only when it is complete. Each run has one of its own, which on
 * POSIX only the owner can ever read: values may be secrets.
 */
final class PartFile implements AutoCloseable {
  private static final String SUFFIX = ".part";
  // A run that is alive writes or checks its file within this time.
  private static final Duration ABANDONED = Duration.ofHours(1);

  private final Path target;
  private final Path path;

  /** Creates it beside the target, and deletes those that killed runs have left there. */
  PartFile(Path target) throws IOException {
    this.target = target;
    Path directory = target.toAbsolutePath().getParent();
    String name = target.getFileName().toString();
    path = Files.createTempFile(directory, name + ".", SUFFIX);
    path.toFile().deleteOnExit(); // After a signal.
    deleteAbandoned(directory, name);
  }

  /** Refuses what a rename must not replace: a directory, a pipe, a device, {@code /dev/stdout}. */
  static void checkTarget(String origin, Path target) throws BadSettingException {
    boolean isStream = target.toAbsolutePath().toString().matches("/dev/(std...|fd/.*)|/proc/.*");
    if (isStream || (Files.exists(target) && !Files.isRegularFile(target))) {
      throw BadSettingException.of(
          origin,
          target.toString(),
          "must be a regular file, because it is verified before it gets this name");
    }
  }

  private static void deleteAbandoned(Path directory, String name) {
    Pattern part = Pattern.compile(Pattern.quote(name + ".") + "[0-9]+" + Pattern.quote(SUFFIX));
    Instant limit = Instant.now().minus(ABANDONED);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (part.matcher(file.getFileName().toString()).matches()
            && Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // They only take space, and may be another user's.
    }
  }

  Path path() {
    return path;
  }

  /** Gives it the name of its target. */
  void complete() throws IOException {
    Files.move(path, target, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(path);
  }
}
