package io.balsa.engine.membership.recovery;

import io.balsa.engine.membership.probe.BackupOffer;
import java.util.Optional;

/** The files that {@code restore-from} may name. Each call may wait for the disk. */
public interface BackupFiles {
  /** The scheduled backups at this path; empty unless it is a directory. */
  Optional<BackupListing> list(String path);

  /** Reads a whole backup. The offer has no {@link BackupOffer#ranking} yet. */
  BackupOffer verify(String file);

  /** When a file that is ready was taken, as far as its name or the file system tell. */
  long takenMillis(String file);
}
