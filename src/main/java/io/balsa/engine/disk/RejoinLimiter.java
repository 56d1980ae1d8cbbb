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
 * Lets a managed member replace its corrupt data at most once a day: a disk that keeps corrupting
 * data needs a person. One thread at a time; waits for the disk.
 */
public final class RejoinLimiter {
  private static final Logger LOG = LoggerFactory.getLogger(RejoinLimiter.class);
  private static final String FILE = "healed";
  private static final Duration INTERVAL_MIN = Duration.ofDays(1);

  private final Supplier<Instant> clock;
  private Instant last; // Null for none. Also here, because the directory may be deleted.

  public RejoinLimiter(Supplier<Instant> clock) {
    this.clock = clock;
  }

  /**
   * Checks that the member may rejoin as a new one.
   *
   * @param damage what was found
   * @throws StorageException if it has done so within a day
   */
  void check(DataDir directory, String damage) throws StorageException {
    Optional<Instant> stored = stored(directory);
    Instant rejoinedAt = stored.orElse(last);
    // A clock that was far ahead at that time must not block healing for years.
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

  /** Makes the directory fresh, once a majority has admitted the new member. */
  void complete(DataDir directory) throws StorageException {
    if (directory.setAside(DataDir.DAMAGED)) {
      LOG.info("kept the old data path={}", directory.root().resolve(DataDir.DAMAGED));
    }
    // Not before the move: after a crash, the same damage would count twice.
    last = clock.get().truncatedTo(ChronoUnit.SECONDS);
    directory.note(FILE).write(List.of(last.toString()));
  }
}
