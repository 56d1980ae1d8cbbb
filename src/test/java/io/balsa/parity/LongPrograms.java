package io.balsa.parity;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs {@code -Dparity.programs} random programs, of which etcd may fail to survive a few. */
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
        // etcd 3.5.30 ends itself when a transaction that writes reads what a compaction has just
        // taken away ("range failed to find revision pair").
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
