package io.balsa.parity;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs {@code -Dparity.programs} random programs that compare Balsa with etcd. It tolerates a few
 * programs that crash etcd.
 */
final class LongPrograms {
  private static final int PROGRAMS = Integer.getInteger("parity.programs", 2);

  /** Compares the answers to the program of one seed. */
  interface Program {
    void run(long seed) throws Exception;
  }

  private LongPrograms() {}

  static void run(long firstSeed, Program program) throws Exception {
    int broken = 0;
    for (long seed = firstSeed; seed < firstSeed + PROGRAMS; seed++) {
      try {
        program.run(seed);
      } catch (AssertionError e) {
        // etcd 3.5.30 exits when a writing transaction reads a revision that was just compacted
        // ("range failed to find revision pair").
        if (!e.getMessage().startsWith(Dialogue.NO_ETCD)) {
          throw e;
        }
        System.out.printf("seed %d: %s%n", seed, Dialogue.NO_ETCD);
        broken++;
      }
    }
    assertThat(broken)
        .as("programs that etcd did not survive")
        .isLessThanOrEqualTo(Math.max(1, PROGRAMS / 5));
  }
}
