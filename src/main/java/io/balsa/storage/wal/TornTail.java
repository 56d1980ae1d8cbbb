package io.balsa.storage.wal;

import io.balsa.data.Text;

/**
 * The end of a write that a crash interrupted before anyone was told of it.
 *
 * @param segment the file's name
 * @param offset where valid records end
 * @param reason what was wrong at {@code offset}
 */
public record TornTail(String segment, long offset, String reason) {
  @Override
  public String toString() {
    return Text.format(
        "torn tail in %s at byte %d: an unfinished write (%s)", segment, offset, reason);
  }
}
