package io.balsa.engine.replica.snapshot;

import io.balsa.engine.MemberInfo;
import io.balsa.storage.DataDir;
import io.balsa.storage.NoteFile;
import io.balsa.storage.file.StorageException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the peer URLs that a member was started with. A member is moved either by its settings
 * or by {@code member update}; if the two differ, this tells which came later.
 *
 * <p>The first line of the note has the URLs of the settings. While the log has not taken them, a
 * second line has those of the log.
 */
public final class AdvertisedUrls {
  private static final Logger LOG = LoggerFactory.getLogger(AdvertisedUrls.class);
  private static final String NOTE = "advertised";

  private AdvertisedUrls() {}

  /**
   * Whether the settings have changed and must replace the URLs in the log. Call it once at each
   * start. Waits for the disk. A note that cannot be read or written never prevents a start.
   */
  public static boolean haveChanged(
      DataDir directory, Recovery recovery, long self, List<String> configured) {
    MemberInfo listed = recovery.state().membership().members().get(self);
    return haveChanged(
        directory.note(NOTE), configured, listed == null ? configured : listed.peerUrls());
  }

  static boolean haveChanged(NoteFile note, List<String> configured, List<String> listed) {
    String settings = "settings " + String.join(",", configured);
    String log = "log " + String.join(",", listed);
    List<String> before = read(note);
    boolean haveChanged = !before.contains(settings) || before.contains(log);
    List<String> now =
        haveChanged && !listed.equals(configured) ? List.of(settings, log) : List.of(settings);
    if (!now.equals(before)) {
      try {
        note.write(now);
      } catch (StorageException e) {
        LOG.warn("the next start may undo an update of the peer URLs reason={}", e.getMessage());
      }
    }
    return haveChanged;
  }

  private static List<String> read(NoteFile note) {
    try {
      return note.read().orElse(List.of());
    } catch (StorageException e) {
      LOG.warn("using the configured peer URLs reason={}", e.getMessage());
      return List.of();
    }
  }
}
