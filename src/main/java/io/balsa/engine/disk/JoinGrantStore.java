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

/**
 * Persists this process's {@link JoinGrants} in the data directory. A grant promises a member id to
 * one joining process. It must survive restarts, so that the id is never granted to a second
 * process.
 *
 * <p>This class is thread-safe, and its methods block on disk I/O.
 */
public final class JoinGrantStore {
  private static final String FILE = "entry";

  private final NoteFile note;
  private JoinGrants grants;

  private JoinGrantStore(NoteFile note, JoinGrants grants) {
    this.note = note;
    this.grants = grants;
  }

  /**
   * Reads the stored grants.
   *
   * @throws StorageException if they cannot be read, in which case the process must grant nothing
   */
  public static JoinGrantStore open(DataDir directory) throws StorageException {
    NoteFile note = directory.note(FILE);
    try {
      return new JoinGrantStore(note, JoinGrants.parse(note.read().orElse(List.of())));
    } catch (MalformedException e) {
      throw new DamagedException("storage: grants: " + e.getMessage(), FILE, 0);
    }
  }

  /**
   * Returns the random number that identifies this data directory. The first call generates and
   * stores it.
   */
  public synchronized long nonce(RandomGenerator random) throws StorageException {
    if (grants.nonce().isEmpty()) {
      persist(grants.withNonce(random.nextLong()));
    }
    return grants.nonce().orElseThrow();
  }

  /**
   * Responds to a join request as {@link JoinGrants} decides. A new grant is durable before this
   * method returns.
   */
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
