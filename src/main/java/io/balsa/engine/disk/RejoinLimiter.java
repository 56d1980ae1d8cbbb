package io.balsa.engine.disk;

import io.balsa.data.Text;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.StorageException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits how often a member may set aside corrupt data and automatically rejoin its cluster as a
 * new member. The limit is once a day, because a disk that keeps corrupting data needs an operator.
 *
 * <p>This class is not thread-safe, and its methods block on disk I/O.
 */
public final class RejoinLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(RejoinLimiter.class);
  private static final String FILE = "healed";
  private static final Duration INTERVAL_MIN = Duration.ofDays(1);

  private final Supplier<Instant> clock;
  // The time of the last rejoin, or null. It is also kept in memory, because the data directory may
  // be deleted.
  private Instant last;

  public RejoinLimiter(Supplier<Instant> clock) {
    this.clock = clock;
  }

  /**
   * Checks that the member may rejoin as a new member.
   *
   * @param damage a description of the corruption, for the error message
   * @throws StorageException if the member already rejoined less than a day ago
   */
  void check(DataDir directory, String damage) throws StorageException {
    Optional<Instant> stored = stored(directory);
    Instant rejoinedAt = stored.orElse(last);
    // A clock that was far ahead at the last rejoin must not block rejoining for years.
    if (rejoinedAt != null
        && Duration.between(rejoinedAt, clock.get()).abs().compareTo(INTERVAL_MIN) < 0) {
      throw new StorageException(
          Text.format(
              "%s; the member already replaced its data at %s, less than a day ago: check the disk, then %sstart it again",
              damage,
              rejoinedAt,
              stored.isPresent() ? "delete " + directory.root().resolve(FILE) + " and " : ""));
    }
  }

  private static Optional<Instant> stored(DataDir directory) {
    try {
      return directory.note(FILE).read().map(lines -> Instant.parse(String.join("", lines)));
    } catch (StorageException | DateTimeException e) {
      LOG.warn(
          "cannot read when this member last replaced its data; ignoring the file reason={}",
          e.getMessage());
      return Optional.empty();
    }
  }

  /**
   * Sets the old data aside and records the time. Call it once a majority has admitted the new
   * member.
   */
  void complete(DataDir directory) throws StorageException {
    if (directory.setAside(DataDir.DAMAGED)) {
      LOG.info("kept the old data path={}", directory.root().resolve(DataDir.DAMAGED));
    }
    // Record the time only after the move. Otherwise a crash in between would make the same
    // corruption count twice.
    last = clock.get().truncatedTo(ChronoUnit.SECONDS);
    directory.note(FILE).write(List.of(last.toString()));
  }
}
