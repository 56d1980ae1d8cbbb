package io.balsa.storage;

import io.balsa.data.OtherVersionException;
import io.balsa.data.Text;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.OtherFormatException;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A few lines of text beside the log, replaced as a whole: after a crash it is the old one or the
 * new one. One thread at a time.
 *
 * <p>Version 1 of each does not say so; a later one begins with the line {@code version N}, which
 * no note of version 1 has, and ends with the same checksum.
 */
public final class NoteFile {
  private static final int BYTES_MAX = 1 << 20;
  private static final String CHECKSUM = "checksum ";
  private static final int VERSION = 1;
  private static final Pattern FIRST_LINE_OF_OTHERS = Pattern.compile("version (\\d{1,9})\n");

  private final FileSystem files;
  private final Path path;

  NoteFile(FileSystem files, Path path) {
    this.files = files;
    this.path = path;
  }

  /**
   * The lines that were written last; empty if none were. Waits for the disk.
   *
   * @throws DamagedException if it is not as written
   * @throws StorageException if it is in another version of its format, or cannot be read
   */
  public Optional<List<String>> read() throws StorageException {
    String text;
    try {
      if (!files.exists(path)) {
        return Optional.empty();
      }
      try (StoreFile file = files.openForRead(path)) {
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.size(), BYTES_MAX));
        file.read(bytes, 0);
        text = new String(bytes.array(), StandardCharsets.UTF_8);
      }
    } catch (IOException e) {
      throw new StorageException("storage: cannot read " + path, e);
    }
    int end = text.lastIndexOf(CHECKSUM);
    String found = end < 0 ? "none" : text.substring(end).stripTrailing();
    String covered = end < 0 ? text : text.substring(0, end);
    if (!found.equals(checksum(covered))) {
      throw new DamagedException(
          Text.format(
              "storage: corrupt file %s: expected %s, found %s",
              path, checksum(covered), printable(found)),
          path.getFileName().toString(),
          0);
    }
    Matcher other = FIRST_LINE_OF_OTHERS.matcher(covered);
    if (other.lookingAt()) {
      throw otherVersion(path, Integer.parseInt(other.group(1)), VERSION);
    }
    return Optional.of(covered.lines().toList());
  }

  /** Replaces all lines; durable when it returns. Waits for the disk. */
  public void write(List<String> lines) throws StorageException {
    StringBuilder text = new StringBuilder();
    lines.forEach(line -> text.append(line).append('\n'));
    text.append(checksum(text.toString())).append('\n');
    Path draft = path.resolveSibling(path.getFileName() + ".tmp");
    try {
      if (files.exists(draft)) {
        files.delete(draft);
      }
      try (StoreFile file = files.create(draft)) {
        file.write(ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8)), 0);
        file.force(true);
      }
      files.renameDurably(draft, path);
    } catch (IOException e) {
      throw new StorageException("storage: cannot write " + path, e);
    }
  }

  /** The line that covers {@code text}. */
  static String checksum(String text) {
    CRC32C crc = new CRC32C();
    crc.update(text.getBytes(StandardCharsets.UTF_8));
    return CHECKSUM + Text.format("%08x", (int) crc.getValue());
  }

  static StorageException otherVersion(Path path, int found, int read) {
    return new OtherFormatException(
        Text.format("storage: %s: %s", path, OtherVersionException.text(found, read)));
  }

  private static String printable(String text) {
    return text.replaceAll("[^\\x20-\\x7e]", "?");
  }
}
