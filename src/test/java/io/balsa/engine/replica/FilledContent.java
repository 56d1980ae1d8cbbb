package io.balsa.engine.replica;

import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.engine.disk.ContentFiller;
import io.balsa.engine.replica.state.StateMachine;
import java.util.TreeMap;

/** The content of the present state with its values, read in parts while entries are applied. */
public final class FilledContent {
  private static final int PLACES_BYTES = 32 * 1024; // They stand for much more.

  private final StateMachine state;
  private final StateMachine.Content places;
  private final ContentFiller filler = new ContentFiller();

  public FilledContent(StateMachine state) {
    this.state = state;
    this.places = state.content(new TreeMap<>());
  }

  /**
   * The next frames, about {@code bytes} together or all that are left.
   *
   * @return null if values are missing: try again once they are in memory
   */
  public Bytes next(int bytes) {
    try {
      while (true) {
        Bytes part = filler.next(bytes, state.store()::values);
        if (part != null || filler.isWaiting()) {
          return part;
        }
        filler.accept(places.nextPart(PLACES_BYTES));
      }
    } catch (MalformedException e) {
      throw new InvariantException("state cannot be read: " + e.getMessage());
    }
  }

  public boolean isAtEnd() {
    return places.isAtEnd() && filler.isEmpty();
  }

  /** Releases the cut; must be called unless it was read to the end. */
  void close() {
    places.close();
  }
}
