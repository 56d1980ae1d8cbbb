package io.balsa.data;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * Turns a file permission error into a message that names the file's owner and suggests a fix, such
 * as a {@code chown} command.
 */
public final class DeniedAccess {
  private DeniedAccess() {}

  /** Returns the file to which access was denied, if that caused the failure. Does not block. */
  public static Optional<Path> deniedFile(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof AccessDeniedException denied && denied.getFile() != null) {
        return Optional.of(Path.of(denied.getFile()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the file if it is visible to this user, or else its nearest visible ancestor. This
   * method blocks.
   */
  public static Path obstacle(Path denied) {
    Path path = denied;
    while (!Files.exists(path) && path.toAbsolutePath().getParent() != null) {
      path = path.toAbsolutePath().getParent();
    }
    return path;
  }

  /** The name of a file's owner, or "unknown". Blocks. */
  public static String owner(Path path) {
    try {
      return Files.getOwner(path).getName();
    } catch (IOException | UnsupportedOperationException e) {
      return "unknown";
    }
  }

  /** The name of this process's user, or its ID in a container that has no name for it. Blocks. */
  public static String user() {
    String name = System.getProperty("user.name");
    return name.equals("?") ? owner(Path.of("/proc/self")) : name;
  }

  /**
   * Returns one line that gives the inaccessible path, its owner and the remedy. This method
   * blocks.
   *
   * @param directory the directory tree that this user must own. Its ancestors may belong to other
   *     users
   */
  public static String explain(Path denied, Path directory) {
    Path path = obstacle(denied).toAbsolutePath().normalize();
    Path root = directory.toAbsolutePath().normalize();
    boolean isReadable =
        Files.isReadable(path) && (!Files.isDirectory(path) || Files.isExecutable(path));
    String user = user();
    String owner = owner(path);
    String remedy;
    if (!path.startsWith(root)) {
      remedy = isReadable ? "create " + root + " for that user" : "give that user access to it";
    } else if (isDeniedDespiteMode(path, owner.equals(user))) {
      remedy = "check for a read-only mount, an ACL or a security policy";
    } else if (owner.equals(user)) {
      remedy = "run chmod -R u+rwX " + shellQuoted(root);
    } else {
      remedy =
          Text.format("run chown -R %s %s, or run Balsa as %s", user, shellQuoted(root), owner);
    }
    return Text.format(
        "%s is %s for user %s, and belongs to %s: %s",
        path, isReadable ? "not writable" : "unreadable", user, owner, remedy);
  }

  private static boolean isDeniedDespiteMode(Path path, boolean isOwner) {
    try {
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
      return isOwner && mode.startsWith(Files.isDirectory(path) ? "rwx" : "rw");
    } catch (IOException | UnsupportedOperationException e) {
      return true; // Windows has no POSIX permissions.
    }
  }

  private static String shellQuoted(Path path) {
    String text = path.toString();
    return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
