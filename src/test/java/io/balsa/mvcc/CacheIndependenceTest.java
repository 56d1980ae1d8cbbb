package io.balsa.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Refusal;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.Result;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A store without a cache that works in tiny steps answers and hashes as one that has every value
 * in memory and works in one step.
 */
class CacheIndependenceTest {
  private static final WorkLimits TIGHT = new WorkLimits(0, 70); // Some writes exceed them.
  private static final Op ALL = Op.Range.of(KeyRange.ALL, 0, 0, false);

  private final UncachedValues values = new UncachedValues();
  private final Store uncached = new Store(values);
  private final Store cached = new Store();
  private Random random;

  static LongStream seeds() {
    long first = Seed.of(CacheIndependenceTest.class);
    return LongStream.range(first, first + 4);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void randomProgramsGiveEqualAnswersAndHashes(long seed) {
    random = new Random(seed);
    RandomCommands commands = new RandomCommands(random, 40);
    int overLimits = 0;
    for (int i = 0; i < 4_000; i++) {
      Command command = commands.command(cached.revision());
      String where = "seed " + seed + ", " + command;
      if (command instanceof Command.Write write && Ops.isReadOnly(write.op())) {
        assertThat(finish(new Answer(uncached, write.op(), Answer.Limits.NONE)))
            .as(where)
            .isEqualTo(Whole.read(cached, write.op()));
      }

      Result found = applyInSteps(command, where);
      Result expected = Whole.answer(cached, cached.apply(command, TIGHT, new Effort(1L << 40)));

      assertThat(found).as(where).isEqualTo(expected);
      assertThat(uncached.stateHash()).as(where).isEqualTo(cached.stateHash());
      uncached.compactStep(random.nextInt(20));
      overLimits +=
          found instanceof Result.Refused no && no.refusal() == Refusal.TOO_MUCH_WORK ? 1 : 0;
    }
    assertThat(overLimits).as("seed %d", seed).isPositive();
  }

  /** Between its steps, readers must see nothing of the command. */
  private Result applyInSteps(Command command, String where) {
    Result result = uncached.apply(command, TIGHT, effort());
    while (result == null) {
      if (uncached.isChanging() && random.nextInt(4) == 0) {
        assertThat(uncached.stateHash()).as(where).isEqualTo(cached.stateHash());
        assertThat(finish(new Answer(uncached, ALL, Answer.Limits.NONE)))
            .as(where)
            .isEqualTo(Whole.read(cached, ALL));
      }
      uncached.compactStep(1);
      values.fetch();
      result = uncached.apply(command, TIGHT, effort());
    }
    return result instanceof Result.Unread unread
        ? finish(new Answer(uncached, unread, Answer.Limits.NONE))
        : result;
  }

  private Result finish(Answer answer) {
    while (!answer.step(effort())) {
      values.fetch();
    }
    return answer.result();
  }

  private Effort effort() {
    return new Effort(1 + random.nextInt(6));
  }
}
