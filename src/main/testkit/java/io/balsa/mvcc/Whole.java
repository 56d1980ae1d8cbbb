package io.balsa.mvcc;

import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Result;

/**
 * Answers in one piece, as a client gets them. Missing values are asked for until they are there.
 */
public final class Whole {
  private static final int STEPS_MAX = 100_000;

  private Whole() {}

  /** Applies a command, and reads the items of its answer. */
  public static Result apply(Store store, Command command) {
    for (int step = 0; step < STEPS_MAX; step++) {
      Result result = store.apply(command);
      if (result != null) {
        return answer(store, result);
      }
    }
    throw new AssertionError("values never came for " + command);
  }

  /** Reads the items of the result of the command that was applied last. */
  public static Result answer(Store store, Result result) {
    return result instanceof Result.Unread unread
        ? finish(new Answer(store, unread, Answer.Limits.NONE))
        : result;
  }

  public static Result read(Store store, Op op) {
    return read(store, op, Long.MAX_VALUE);
  }

  public static Result read(Store store, Op op, long bytesMax) {
    return finish(new Answer(store, op, new Answer.Limits(bytesMax, bytesMax, null)));
  }

  /** Reads values that have to be fetched first. */
  public static Result read(Store store, Op op, Runnable fetch) {
    Answer answer = new Answer(store, op, Answer.Limits.NONE);
    while (!answer.step(Effort.step())) {
      fetch.run();
    }
    return answer.result();
  }

  private static Result finish(Answer answer) {
    for (int step = 0; step < STEPS_MAX; step++) {
      if (answer.step(Effort.step())) {
        return answer.result();
      }
    }
    throw new AssertionError("values never came");
  }
}
