package io.balsa.parity;

import io.balsa.kit.Seed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A random program over gRPC: the answers are equal, field by field. */
@Tag("slow")
class GrpcParityTest {
  private static final String NAME = "GrpcParityTest";

  private final long seed = Seed.of(GrpcParityTest.class);

  @Test
  void aRandomProgramIsAnsweredAsByEtcd() throws Exception {
    run(seed, Integer.getInteger("parity.calls", 1_500), true);
  }

  @Test
  void aRandomProgramIsAnsweredAsByEtcdWithoutACache() throws Exception {
    run(seed, Integer.getInteger("parity.calls", 1_500), false);
  }

  @Test
  void longProgramsAreAnsweredAsByEtcd() throws Exception {
    int calls = Integer.getInteger("parity.calls", 5_000);
    LongPrograms.run(seed, each -> run(each, calls, each % 2 == 0));
  }

  private static void run(long seed, int calls, boolean hasCache) throws Exception {
    long start = System.nanoTime();
    try (Twins twins = hasCache ? Twins.start("etcd") : Twins.startWithoutCache("etcd")) {
      System.out.printf("%s: seed %d, %d calls, cache %b%n", NAME, seed, calls, hasCache);
      GrpcPort etcd = new GrpcPort(twins, twins.etcdPort());
      GrpcPort balsa = new GrpcPort(twins, twins.balsaPort());
      RandomProgram program = new RandomProgram(seed, true);
      Dialogue dialogue = new Dialogue(NAME, seed);
      WatchTwins watches =
          new WatchTwins(dialogue, etcd::watch, balsa::watch, etcd::watch, balsa::watch);
      int refused = 0;
      for (int i = 0; i < calls; i++) {
        ProgramStep step = program.next();
        if (step instanceof Call<?, ?> call) {
          watches.before(call);
          Answer answer = dialogue.add(call, etcd.send(call), balsa.send(call));
          watches.after(call, answer.revision());
          program.learn(answer.revision());
          refused += answer.isOk() ? 0 : 1;
        } else {
          watches.take((WatchStep) step);
        }
      }
      watches.compare();
      System.out.printf(
          "%s: seed %d: %d refused by both, watches saw %d events; %.1f s%n",
          NAME, seed, refused, watches.events(), (System.nanoTime() - start) / 1e9);
    }
  }
}
