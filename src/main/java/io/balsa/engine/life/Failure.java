package io.balsa.engine.life;

import java.util.Objects;

/** Why a {@link Run} cannot go on. */
public record Failure(Kind kind, Throwable cause) {
  public enum Kind {
    /** A task was lost to an {@link Error}. The disk is sound. */
    ERROR,
    /** The data is corrupt, or a copy. */
    DAMAGE,
    /** The disk has failed or refused, or the data directory is gone. */
    STORAGE,
    /** Anything else, such as a bug or a port that is in use. */
    OTHER
  }

  String reason() {
    return Objects.toString(cause.getMessage(), cause.toString());
  }
}
