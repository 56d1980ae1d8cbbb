package io.balsa.engine.disk;

import io.balsa.engine.life.Run;
import io.balsa.engine.membership.join.JoinReason;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of a {@link Run} that only read and move the files of its data directory. One thread at
 * a time; waits for the disk.
 */
public record ManagedDirectory(DataDir directory, RejoinLimiter rejoinLimiter) {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedDirectory.class);

  public MembershipFiles notes() {
    return new MembershipFiles(directory);
  }

  public Run.Contents inspect() throws StorageException, IOException {
    directory.discard(DataDir.RECOVERING); // A crash has left it.
    Optional<Identity> member = directory.identity();
    boolean hasFormerData = member.isEmpty() && directory.hasFormerData();
    return new Run.Contents(
        member,
        hasFormerData,
        member.isPresent() || hasFormerData ? Optional.empty() : notes().candidate());
  }

  /** As {@link Run#permitHealing}. */
  public JoinReason.Damaged permitHealing(String damage) throws StorageException {
    rejoinLimiter.check(directory, damage);
    LOG.warn(
        "rejoining as a new member, the old files stay until it is admitted reason={}", damage);
    try {
      return new JoinReason.Damaged(directory.identity(), notes().hasVotedAsCopy());
    } catch (StorageException e) {
      LOG.debug("the former member is not known reason={}", e.getMessage());
      return new JoinReason.Damaged(Optional.empty(), false);
    }
  }

  public void setAsideDamaged() throws StorageException {
    rejoinLimiter.complete(directory);
  }

  public void setAsideReplaced() throws StorageException {
    directory.setAside(DataDir.REPLACED);
    LOG.info("kept the old data path={}", directory.root().resolve(DataDir.REPLACED));
  }

  /** As {@link Run#findDirectoryGone}. */
  public Optional<String> findGone() {
    try {
      directory.checkPresent();
      return Optional.empty();
    } catch (StorageException deleted) {
      return Optional.of(deleted.getMessage());
    }
  }
}
