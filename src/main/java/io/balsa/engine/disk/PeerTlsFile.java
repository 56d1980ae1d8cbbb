package io.balsa.engine.disk;

import io.balsa.data.Text;
import io.balsa.engine.membership.identity.TlsTransition.Stage;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.StorageException;
import java.util.List;
import java.util.Optional;

/**
 * Records in a file that the member requires TLS from its peers, so that a restart cannot fall back
 * to plain text.
 *
 * <p>A disaster recovery or a rejoin after corruption replaces the subdirectory that holds the
 * member's data. This file survives both, because it lies at the top of the data directory.
 *
 * <p>This class is not thread-safe, and its methods block on disk I/O.
 */
public record PeerTlsFile(DataDir directory) {
  static final String FILE = "peer-tls";
  private static final List<String> STRICT = List.of("strict");
  private static final List<String> SEALED = List.of("sealed");

  /**
   * Decides and stores the stage of a member that starts with a cluster secret. The stage must be
   * stored before the directory gets any data.
   */
  public Stage start(boolean allowsPlainText) throws StorageException {
    Stage stage = Stage.atStart(read(), directory.hasHistory(), allowsPlainText);
    store(stage);
    return stage;
  }

  /** Refuses a start in plain text if the directory needs the secret. */
  public void startWithoutSecret() throws StorageException {
    if (Stage.needsSecret(read(), directory.hasHistory())) {
      throw new StorageException(
          Text.format(
              "data directory %s belongs to a cluster with a secret: set cluster-secret or cluster-secret-file; to return to plain text, stop all members and delete the file \"%s\" in each data directory",
              directory.root(), FILE));
    }
    store(Stage.MIXED);
  }

  /** Stores the stage if it has changed. */
  public void store(Stage stage) throws StorageException {
    if (read().orElse(Stage.MIXED) != stage) {
      directory
          .note(FILE)
          .write(
              switch (stage) {
                case MIXED -> List.of();
                case STRICT -> STRICT;
                case SEALED -> SEALED;
              });
    }
  }

  private Optional<Stage> read() throws StorageException {
    try {
      return directory
          .note(FILE)
          .read()
          .filter(lines -> !lines.isEmpty())
          .map(lines -> lines.equals(STRICT) ? Stage.STRICT : Stage.SEALED);
    } catch (DamagedException corrupt) { // A corrupt file must not allow plain text.
      return Optional.of(Stage.SEALED);
    }
  }
}
