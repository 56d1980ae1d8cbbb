package io.balsa.engine.disk;

import io.balsa.data.MalformedException;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.membership.probe.JoinAnswer;
import io.balsa.engine.membership.probe.JoinGrants;
import io.balsa.engine.membership.probe.JoinRequest;
import io.balsa.storage.DataDir;
import io.balsa.storage.NoteFile;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.random.RandomGenerator;

/** The {@link JoinGrants} of one process, in their file. Any thread; waits for the disk. */
public final class JoinGrantStore {
  private static final String FILE = "entry";

  private final NoteFile note;
  private JoinGrants grants;

  private JoinGrantStore(NoteFile note, JoinGrants grants) {
    this.note = note;
    this.grants = grants;
  }

  /**
   * Reads the earlier grants.
   *
   * @throws StorageException if they cannot be read: then nothing may be granted
   */
  public static JoinGrantStore open(DataDir directory) throws StorageException {
    NoteFile note = directory.note(FILE);
    try {
      return new JoinGrantStore(note, JoinGrants.parse(note.read().orElse(List.of())));
    } catch (MalformedException e) {
      throw new DamagedException("storage: grants: " + e.getMessage(), FILE, 0);
    }
  }

  /** The nonce of this data directory: drawn at the first call, then always the same. */
  public synchronized long nonce(RandomGenerator random) throws StorageException {
    if (grants.nonce().isEmpty()) {
      persist(grants.withNonce(random.nextLong()));
    }
    return grants.nonce().orElseThrow();
  }

  /** As {@link JoinGrants#answer}; a grant is durable before this returns. */
  public synchronized JoinAnswer answer(
      JoinRequest request, JoinGrants.Callee callee, ClusterDescription cluster)
      throws StorageException {
    JoinGrants.Outcome outcome = grants.answer(request, callee, cluster);
    persist(outcome.after());
    return outcome.answer();
  }

  private void persist(JoinGrants after) throws StorageException {
    if (!after.equals(grants)) {
      note.write(after.lines());
      grants = after;
    }
  }
}
