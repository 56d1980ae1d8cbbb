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
 * Inspects a starting member's data directory, and moves unusable data aside.
 *
 * <p>With automatic membership ({@code membership=managed}), a member whose data is unusable
 * rejoins as a new member. Its data may be corrupt, or belong to a cluster that was replaced after
 * a disaster. {@link Run} defines all steps of such a start, and this class performs those that
 * only read and move files.
 *
 * <p>This class is not thread-safe, and its methods block on disk I/O.
 */
public record ManagedDirectory(DataDir directory, RejoinLimiter rejoinLimiter) {
  private static final Logger LOG = LoggerFactory.getLogger(ManagedDirectory.class);

  public MembershipFiles notes() {
    return new MembershipFiles(directory);
  }

  public Run.Contents inspect() throws StorageException, IOException {
    directory.discard(DataDir.RECOVERING); // A crash during a recovery may have left it behind.
    Optional<Identity> member = directory.identity();
    boolean hasFormerData = member.isEmpty() && directory.hasFormerData();
    return new Run.Contents(
        member,
        hasFormerData,
        member.isPresent() || hasFormerData ? Optional.empty() : notes().candidate());
  }

  /**
   * Checks that the member may rejoin as a new member, and returns what the directory still says
   * about the former member.
   */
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

  /** Returns why the data directory is missing, or empty if it is present. */
  public Optional<String> findGone() {
    try {
      directory.checkPresent();
      return Optional.empty();
    } catch (StorageException deleted) {
      return Optional.of(deleted.getMessage());
    }
  }
}
