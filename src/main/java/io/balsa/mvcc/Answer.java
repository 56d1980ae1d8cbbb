package io.balsa.mvcc;

import io.balsa.data.Checks;
import io.balsa.data.Refusal;
import io.balsa.mvcc.command.ItemBytes;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.command.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The answer to a read, or to a write that was applied, put together in steps while commands and
 * compactions go on. It shows the store as it was then.
 *
 * <p>Create it on the store's thread, before the next command, and call {@link #step} until that
 * returns true; after a step that {@link #isWaiting}, once the missing values are fetched. If the
 * {@link #result} is {@link Result.InParts}, take the items with {@link #nextPart}. Until its last
 * item is read it keeps its history from being freed: close it to give up earlier.
 */
public final class Answer implements AutoCloseable {
  /**
   * What an answer may take in the heap.
   *
   * @param wholeBytes its items with their values, if it is to be given in one piece
   * @param sortBytes the items of ranges that are sorted by something other than their keys
   * @param inParts measures the items of a longer answer; null refuses it
   * @param pageBytes the keys and values of a range in the order of keys, unless it has one item.
   *     The range ends there as at its limit
   */
  public record Limits(long wholeBytes, long sortBytes, ItemBytes inParts, long pageBytes) {
    /** In one piece, however long. */
    public static final Limits NONE = new Limits(Long.MAX_VALUE, Long.MAX_VALUE, null);

    /** Ranges end only at their limits. */
    public Limits(long wholeBytes, long sortBytes, ItemBytes inParts) {
      this(wholeBytes, sortBytes, inParts, Long.MAX_VALUE);
    }
  }

  private final Store store;
  private final Limits limits;
  private final ReadableRevisions readable;
  private final Op op; // Null of a write.
  private final Path path; // Null of a write.

  private Result.Unread plan; // Null until the path is decided.
  private final List<Selection> selections = new ArrayList<>(1); // One for each lookup begun.
  private final List<List<KeyValue>> items = new ArrayList<>(1); // One for each selection begun.
  private int measured; // Selections.
  private int read;
  private long memoryBytes; // Of those that are measured.
  private long sortBytes;
  private boolean isInParts;
  private Result result;
  private boolean holding = true;

  /**
   * Begins to answer a range, or a transaction that writes on none of its paths.
   *
   * @throws IllegalArgumentException if {@code op} may write, see {@link Ops#isReadOnly}
   */
  public Answer(Store store, Op op, Limits limits) {
    this(store, limits, op, null);
    Checks.argument(Ops.isReadOnly(op), "a read must not write: %s", op.getClass());
  }

  /** Begins to answer the write that was applied last. */
  public Answer(Store store, Result.Unread written, Limits limits) {
    this(store, limits, null, written);
  }

  private Answer(Store store, Limits limits, Op op, Result.Unread plan) {
    this.store = store;
    this.limits = limits;
    this.readable = new ReadableRevisions(store);
    this.op = op;
    this.path = op == null ? null : new Path(store, op, new Work(WorkLimits.NONE, 0));
    this.plan = plan;
    store.sweep().hold(readable.compactRevision());
  }

  /**
   * Goes on; returns whether there is a {@link #result}.
   *
   * @throws CorruptValueException if a value cannot be had
   */
  public boolean step(Effort effort) {
    if (result == null && decide(effort) && measure(effort) && (isInParts || read(effort))) {
      OpResult filled = fill(plan.outline(), new int[2]);
      result =
          isInParts
              ? new Result.InParts(plan.revision(), filled, sections())
              : new Result.Written(plan.revision(), filled);
    }
    if (result != null && !(result instanceof Result.InParts)) {
      close();
    }
    return result != null;
  }

  /** {@link Result.Written}, {@link Result.InParts} or {@link Result.Refused}. */
  public Result result() {
    return result;
  }

  private boolean decide(Effort effort) {
    if (plan == null && path.step(effort)) {
      List<Op> leaves = path.leaves();
      result = readable.check(op, leaves);
      View view = View.after(readable.revision());
      List<Result.Lookup> lookups = new ArrayList<>(leaves.size());
      for (Op leaf : leaves) {
        lookups.add(new Result.Lookup(lookups.size(), (Op.Range) leaf, view));
      }
      OpResult outline = path.result(Collections.nCopies(leaves.size(), OpResult.Ranged.NONE));
      plan = new Result.Unread(readable.revision(), outline, lookups);
    }
    return plan != null && result == null;
  }

  private boolean measure(Effort effort) {
    while (measured < plan.lookups().size()) {
      if (selections.size() == measured) {
        Result.Lookup lookup = plan.lookups().get(measured);
        selections.add(
            new Selection(
                store, lookup.range(), lookup.view(), limits.inParts(), limits.pageBytes()));
      }
      Selection selection = selections.get(measured);
      if (isInParts) {
        selection.keepNothing();
      }
      long roomBytes = isInParts ? Long.MAX_VALUE : limits.wholeBytes() - memoryBytes;
      boolean isMeasured = selection.measure(effort, roomBytes);
      if (selection.sortBytes() > limits.sortBytes() - sortBytes) {
        return refuse("sorting the response", limits.sortBytes());
      }
      if (selection.memoryBytes() > roomBytes) {
        if (limits.inParts() == null) {
          return refuse("the answer", limits.wholeBytes());
        }
        isInParts = true;
        selections.forEach(Selection::keepNothing);
      }
      if (isMeasured) {
        measured++;
        memoryBytes += selection.memoryBytes();
        sortBytes += selection.sortBytes();
      } else if (effort.isSpent() || selection.isWaiting()) {
        return false;
      }
    }
    return true;
  }

  private boolean refuse(String what, long bytesMax) {
    result =
        new Result.Refused(
            Refusal.ANSWER_TOO_LARGE,
            what
                + " would take more than "
                + bytesMax
                + " bytes of memory: ask for less, with a limit or a smaller range");
    return false;
  }

  private boolean read(Effort effort) {
    for (; read < selections.size(); read++) {
      if (items.size() == read) {
        items.add(new ArrayList<>(1));
      }
      selections.get(read).read(effort, items.get(read), Long.MAX_VALUE);
      if (!selections.get(read).isRead()) {
        return false;
      }
    }
    return true;
  }

  /**
   * The result with what the selections have found.
   *
   * @param next the number of the next leaf, and that of the next lookup
   */
  private OpResult fill(OpResult outline, int[] next) {
    if (outline instanceof OpResult.Txn txn) {
      List<OpResult> results = new ArrayList<>(txn.results().size());
      txn.results().forEach(each -> results.add(fill(each, next)));
      return new OpResult.Txn(txn.succeeded(), results);
    }
    int leaf = next[0]++;
    if (next[1] == selections.size() || plan.lookups().get(next[1]).leaf() != leaf) {
      return outline;
    }
    int lookup = next[1]++;
    return selections.get(lookup).fill(outline, isInParts ? List.of() : items.get(lookup));
  }

  private List<Result.Section> sections() {
    List<Result.Section> sections =
        new ArrayList<>(Collections.nCopies(plan.outline().leaves().size(), Result.Section.EMPTY));
    for (int i = 0; i < selections.size(); i++) {
      sections.set(plan.lookups().get(i).leaf(), selections.get(i).section());
    }
    return sections;
  }

  /**
   * The next items of an answer in parts, all of one section; none if the effort was not enough, or
   * it {@link #isWaiting}.
   *
   * @param bytesMax how many bytes they take at most, unless it is one item
   * @throws CorruptValueException if a value cannot be had
   */
  public List<KeyValue> nextPart(Effort effort, long bytesMax) {
    Checks.invariant(isInParts && result != null && holding, "answer: has no more parts");
    List<KeyValue> part = new ArrayList<>();
    if (!isAtEnd()) {
      selections.get(read).read(effort, part, bytesMax);
      if (!part.isEmpty()) {
        selections.get(read).pause();
      }
    }
    if (isAtEnd()) {
      close();
    }
    return part;
  }

  /** Whether {@link #nextPart} has returned all items. */
  public boolean isAtEnd() {
    while (read < selections.size() && selections.get(read).isRead()) {
      read++;
    }
    return read == selections.size();
  }

  /** Whether the last step has found a value missing. */
  public boolean isWaiting() {
    int current = measured < selections.size() ? measured : read;
    return plan == null
        ? path.isWaiting()
        : current < selections.size() && selections.get(current).isWaiting();
  }

  /** What it holds in the heap. */
  public long heapBytes() {
    if (plan == null) {
      return path.heapBytes();
    }
    long bytes = 0;
    for (Selection selection : selections) {
      bytes += selection.heapBytes();
    }
    return bytes;
  }

  /**
   * Gives up what it holds, before its first part was taken: the next step begins that work again.
   */
  public void shrink() {
    if (plan == null) {
      path.shrink();
    }
    result = null;
    selections.clear();
    items.clear();
    measured = 0;
    read = 0;
    memoryBytes = 0;
    sortBytes = 0;
  }

  /** The store's revision when it was begun. */
  public long begunRevision() {
    return readable.revision();
  }

  /** Whether it keeps parts of the history that are compacted. */
  public boolean isCompacted() {
    return store.compactRevision() > readable.compactRevision();
  }

  /** Gives up. May be called more than once. */
  @Override
  public void close() {
    if (holding) {
      holding = false;
      store.sweep().release(readable.compactRevision());
    }
  }
}
