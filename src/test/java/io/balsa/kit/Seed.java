package io.balsa.kit;

import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/**
 * The source of every test's random choices: {@code -Dseed=N}, or 1. So a user's build and {@code
 * .ci/run} always run the same cases, while {@code .ci/part} passes a fresh seed.
 *
 * <p>Do not keep a seed in a static field: a soak runs a test with many seeds in one JVM.
 */
public final class Seed {
  /** The name of the system property. */
  public static final String PROPERTY = "seed";

  private static final AtomicLong uses = new AtomicLong();
  private static volatile String printed;

  private Seed() {}

  /** Returns the seed, and prints the command that repeats the test with it. */
  public static long of(Class<?> test) {
    long seed = Long.parseLong(System.getProperty(PROPERTY, "1"));
    String name = test.getSimpleName();
    String line =
        "%s: seed %d; repeat: src/test/run %s -Dseed=%d".formatted(name, seed, name, seed);
    if (!line.equals(printed)) {
      printed = line;
      System.out.println(line);
    }
    uses.incrementAndGet();
    return seed;
  }

  public static Random random(Class<?> test) {
    return new Random(of(test));
  }

  /** The seed and its successors, so that {@code -Dseed=N} begins with the round that failed. */
  public static long[] rounds(Class<?> test, int count) {
    long first = of(test);
    return LongStream.range(0, count).map(round -> first + round).toArray();
  }

  /** How often tests in this JVM have asked for the seed. */
  public static long uses() {
    return uses.get();
  }
}
