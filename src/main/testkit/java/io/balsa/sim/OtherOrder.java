package io.balsa.sim;

import java.util.Map;
import java.util.Set;

/**
 * The main class of the {@link SecondJvm}. Each JVM draws the direction and the starting point in
 * which {@code Set.of} and {@code Map.of} iterate. One in eight reverses those of the first JVM for
 * every pair of elements; any other exits at once, before it has loaded more than this class.
 */
final class OtherOrder {
  static final int NOT_REVERSED = 77;
  private static final int SLOTS = 4; // In the table of a map of two.

  private OtherOrder() {}

  /** One bit for each pair that a collection of two can hold: whether it iterates backwards. */
  static int ofThisJvm() {
    int bits = Set.of(0, 1).iterator().next();
    for (int low = 0; low < SLOTS; low++) {
      for (int high = low + 1; high < SLOTS; high++) {
        bits = bits << 1 | Map.of(low, 0, high, 1).values().iterator().next();
      }
    }
    return bits;
  }

  /** Takes the order of the first JVM or "any", and the folder of the {@link SecondJvm}. */
  public static void main(String[] arguments) throws Exception {
    int all = 0b111_1111;
    if (!arguments[0].equals("any") && (Integer.parseInt(arguments[0]) ^ ofThisJvm()) != all) {
      System.exit(NOT_REVERSED);
    }
    Replay.run(arguments[1]);
    System.exit(0); // The application's code may have started threads.
  }
}
