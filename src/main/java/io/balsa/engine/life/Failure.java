package io.balsa.engine.life;

import java.util.Objects;

/**
 * Describes why a running or starting member cannot continue. The {@link LifeCycle} uses the kind
 * of failure to decide whether the member restarts, rejoins as a new member, or stops for good.
 */
public record Failure(Kind kind, Throwable cause) {
  public enum Kind {
    /** An {@link Error} has aborted a task. The data on disk is intact. */
    ERROR,
    /** The data is corrupt, or the data directory is a copy. */
    DAMAGE,
    /** A disk operation has failed or was denied, or the data directory is gone. */
    STORAGE,
    /** Anything else, such as a bug or a port that is in use. */
    OTHER
  }

  String reason() {
    return Objects.toString(cause.getMessage(), cause.toString());
  }
}
