package io.balsa.mvcc;

import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.data.Sha256;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.OpResultCodec;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.command.Result.Refused;
import io.balsa.mvcc.command.Result.Written;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the writes of each session were answered, see {@link Once} for the rules. A session is here
 * from its first write on, until its lease ends.
 */
final class Sessions {
  /**
   * The answer to one write.
   *
   * @param revision the store's after the write
   * @param result as {@link OpResultCodec} has it: a result as it is would keep alive the values of
   *     items that are overwritten since; empty if it was too large. It may follow the mark of its
   *     source
   */
  record Answer(long sequence, long revision, Bytes result) {
    private static final int OBJECT_BYTES = 40; // With its place in the array.

    private boolean hasMark() {
      return result.length() > MARK_BYTES && result.at(0) == MARKED;
    }

    OpResult decode() throws MalformedException {
      return OpResultCodec.decode(
          hasMark() ? result.slice(MARK_BYTES, result.length() - MARK_BYTES) : result);
    }

    private long bytes() {
      return OBJECT_BYTES + Version.heapBytes(result.length());
    }

    /** Unlike the estimate, the same in all releases. */
    private long longBytes() {
      return result.length() > Once.SHORT_ANSWER_BYTES_MAX ? result.length() : 0;
    }
  }

  /** Of a lease that has made no write. */
  static final Answer[] NONE = {};

  private static final int MARKED = 0; // No encoded result begins with it.
  private static final int MARK_BYTES = 1 + Long.BYTES;
  private static final int SESSION_BYTES = 80; // A node, its key and an array.

  // By sequence, ascending, at least one and at most Once.WINDOW. An array is replaced and never
  // changed: a snapshot may be reading it.
  private final TreeMap<Long, Answer[]> sessions = new TreeMap<>();
  private long bytes;
  private long longBytes;
  private long longBytesMax = Long.MAX_VALUE;
  private boolean remembersSources;

  void rememberSources(boolean isOn) {
    remembersSources = isOn;
  }

  /** A hash, because a key may be long; a secure one, because it stands in for a permission. */
  private static Bytes mark(Bytes source) {
    return new ByteWriter(MARK_BYTES).u8(MARKED).fixed64(Sha256.prefix(source)).toBytes();
  }

  void limitLongAnswers(long max) {
    longBytesMax = max;
  }

  boolean contains(long session) {
    return sessions.containsKey(session);
  }

  /** The estimated heap, in bytes. */
  long bytes() {
    return bytes;
  }

  /** The answers of each session as they are now, which will not change. */
  Map<Long, Answer[]> copy() {
    return new TreeMap<>(sessions);
  }

  /** As {@link Store#knownAnswer}. */
  Result answer(Once once, Bytes source) {
    Answer[] answers = sessions.getOrDefault(once.session(), NONE);
    int place = place(answers, once.sequence());
    if (isAt(answers, place, once.sequence())) {
      return repeated(once, source, answers[place]);
    }
    if (answers.length > 0
        && once.sequence() <= answers[answers.length - 1].sequence - Once.WINDOW) {
      return new Refused(
          Refusal.ANSWER_FORGOTTEN,
          once
              + " may have been applied before: it is older than the "
              + Once.WINDOW
              + " up to write "
              + answers[answers.length - 1].sequence
              + ", whose answers are remembered");
    }
    return null;
  }

  /** Whether this very write was applied. */
  boolean remembers(Once once) {
    Answer[] answers = sessions.getOrDefault(once.session(), NONE);
    return isAt(answers, place(answers, once.sequence()), once.sequence());
  }

  /**
   * Remembers the answer to a new write, in place of that of the lowest sequence if need be.
   *
   * @param source as for {@link Store#knownAnswer}
   * @param result null if it is known to be too large
   */
  Answer add(Once once, Bytes source, long revision, OpResult result) {
    boolean small = result != null && OpResultCodec.bytesMax(result) <= Once.ANSWER_BYTES_MAX;
    Bytes encoded = small ? OpResultCodec.encode(result) : Bytes.EMPTY;
    boolean isMarked = small && source != null && remembersSources;
    Answer answer =
        new Answer(once.sequence(), revision, isMarked ? mark(source).append(encoded) : encoded);
    add(once.session(), answer);
    return longBytes > longBytesMax ? forgetLongAnswers(once) : answer;
  }

  /**
   * Gets below the limit with the results of this write's session, the oldest first: its owner is
   * least likely to repeat those, and other sessions lose nothing. Returns the write's answer.
   */
  private Answer forgetLongAnswers(Once once) {
    Answer[] answers = sessions.get(once.session()); // Made just now: no snapshot has it.
    for (int i = 0; i < answers.length && longBytes > longBytesMax; i++) {
      if (answers[i].longBytes() > 0) {
        count(answers[i], -1);
        answers[i] = new Answer(answers[i].sequence, answers[i].revision, Bytes.EMPTY);
        count(answers[i], 1);
      }
    }
    return answers[place(answers, once.sequence())];
  }

  private void count(Answer answer, int sign) {
    bytes += sign * answer.bytes();
    longBytes += sign * answer.longBytes();
  }

  /** Adds an answer that is new, to a session that need not be here yet. */
  void add(long session, Answer answer) {
    Answer[] before = sessions.getOrDefault(session, NONE);
    int place = place(before, answer.sequence);
    int forgotten = before.length == Once.WINDOW ? 1 : 0;
    // Never itself: with so many above it, it would have been refused.
    Answer[] after = new Answer[before.length + 1 - forgotten];
    System.arraycopy(before, forgotten, after, 0, place - forgotten);
    after[place - forgotten] = answer;
    System.arraycopy(before, place, after, place - forgotten + 1, before.length - place);
    sessions.put(session, after);
    bytes += before.length == 0 ? SESSION_BYTES : 0;
    count(answer, 1);
    if (forgotten == 1) {
      count(before[0], -1);
    }
  }

  /** Forgets a session, if it is here. */
  void end(long session) {
    Answer[] answers = sessions.remove(session);
    if (answers != null) {
      bytes -= SESSION_BYTES;
      for (Answer answer : answers) {
        count(answer, -1);
      }
    }
  }

  /** The place of {@code sequence}, or of the first above it. */
  private static int place(Answer[] answers, long sequence) {
    int place = answers.length;
    while (place > 0 && answers[place - 1].sequence >= sequence) { // Most are at the upper end.
      place--;
    }
    return place;
  }

  private static boolean isAt(Answer[] answers, int place, long sequence) {
    return place < answers.length && answers[place].sequence == sequence;
  }

  private static Result repeated(Once once, Bytes source, Answer answer) {
    if (answer.result.isEmpty()) {
      return new Refused(
          Refusal.ANSWER_FORGOTTEN,
          once
              + " was applied before, at revision "
              + answer.revision
              + ": its answer was larger than "
              + Once.ANSWER_BYTES_MAX
              + " bytes, or sessions had no memory left for it, and is not remembered");
    }
    if (source != null && answer.hasMark() && !answer.result.startsWith(mark(source))) {
      return new Refused(
          Refusal.IDEMPOTENCY_KEY_REUSED,
          "idempotency key: already used for another counter or machine: "
              + once
              + ", expected a new one");
    }
    try {
      return new Written(answer.revision, answer.decode());
    } catch (MalformedException e) {
      throw new InvariantException("answer to " + once + " cannot be read: " + e.getMessage());
    }
  }
}
