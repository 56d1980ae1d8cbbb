package io.balsa.engine.membership.recovery;

import io.balsa.engine.membership.probe.BackupOffer;
import java.util.Optional;

/**
 * What an empty process has found out about backups. Each call begins a new look, and never waits.
 */
public interface BackupView {
  /** What {@link BackupSelection} has last made of {@code restore-from}; empty before that. */
  Optional<BackupOffer> offer();

  /** What {@code backup-dir} last had; empty before the first look has ended. */
  Optional<BackupListing> backupListing();
}
