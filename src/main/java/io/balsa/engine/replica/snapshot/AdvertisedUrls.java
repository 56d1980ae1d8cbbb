package io.balsa.engine.replica.snapshot;

import io.balsa.engine.MemberInfo;
import io.balsa.storage.DataDir;
import io.balsa.storage.NoteFile;
import io.balsa.storage.file.StorageException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the peer URLs that a member was started with. A member is moved either by its settings
 * or by {@code member update}; if the two differ, this tells which came later.
 *
 * <p>The first line of the note has the URLs of the settings. While the log has not taken them, a
 * second line has those of the log. Further lines have former settings that were replaced before
 * the log showed them: their entry may still commit, and must not pass for an update.
 */
public final class AdvertisedUrls {
  private static final Logger LOG = LoggerFactory.getLogger(AdvertisedUrls.class);
  private static final String NOTE = "advertised";
  private static final String SETTINGS = "settings ";
  private static final String LOGGED = "log ";
  private static final String FORMER = "former ";
  private static final int FORMER_MAX = 8;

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
    String own = String.join(",", configured);
    String logged = String.join(",", listed);
    List<String> before = read(note);
    boolean isMoved = !before.contains(SETTINGS + own);
    Set<String> former = new LinkedHashSet<>();
    if (isMoved && !lines(before, LOGGED).isEmpty()) {
      former.addAll(lines(before, SETTINGS));
    }
    former.addAll(lines(before, FORMER));
    boolean haveChanged =
        isMoved
            || before.contains(LOGGED + logged)
            || former.contains(logged)
            || (!former.isEmpty() && logged.equals(own));
    List<String> now = new ArrayList<>(List.of(SETTINGS + own));
    if (haveChanged) {
      if (!logged.equals(own)) {
        now.add(LOGGED + logged);
      }
      former.removeAll(List.of(own, logged));
      former.stream().limit(FORMER_MAX).forEach(urls -> now.add(FORMER + urls));
    }
    if (!now.equals(before)) {
      try {
        note.write(now);
      } catch (StorageException e) {
        LOG.warn("the next start may undo an update of the peer URLs reason={}", e.getMessage());
      }
    }
    return haveChanged;
  }

  private static List<String> lines(List<String> note, String kind) {
    return note.stream()
        .filter(line -> line.startsWith(kind))
        .map(line -> line.substring(kind.length()))
        .toList();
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
