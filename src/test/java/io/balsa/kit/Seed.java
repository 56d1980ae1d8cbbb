package io.balsa.kit;

import java.util.Random;

/** The random choices of one test: all from one number, which is printed. */
public final class Seed {
  private static final long SEED = Long.getLong("seed", new Random().nextInt(1_000_000));

  private Seed() {}

  /** That of {@code -Dseed=} if it is given, otherwise a new one for each JVM. */
  public static long of(Class<?> test) {
    String name = test.getSimpleName();
    System.out.printf("%s: seed %d; repeat: src/test/run %s -Dseed=%d%n", name, SEED, name, SEED);
    return SEED;
  }

  public static Random random(Class<?> test) {
    return new Random(of(test));
  }
}
