package io.balsa.engine.replica.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * A queue in which clients take turns. A turn takes the oldest items of one client, and is limited
 * in items and in bytes. If a large item exceeds the limit in bytes, its client skips as many turns
 * as the excess would fill, so that busy clients share the bytes equally. An item is <i>open</i>
 * from {@link #add} until {@link #close}, which is also after it was taken from the queue.
 *
 * <p>Clients that have few items open come first, if those items would fit into one turn. Every
 * fourth turn goes to a busy client, if there is one. If such a turn exceeds its limit, the clients
 * with few items may take as many bytes in return.
 */
final class FairQueue<T> {
  private static final int FEW = 16;
  private static final int MANY = 64;
  // Clients with few items get this many turns in a row, before a busy client gets one.
  private static final int TURNS_OF_FEW = 3;
  // A turn has several items, so that the responses to one client can be sent together.
  private static final int TURN_ITEMS = 32;
  // A turn takes one more item until it has reached this size.
  private static final int TURN_BYTES = 64 << 10;

  /** Holds one client's waiting items, and counts its open items. */
  private static final class Line<T> {
    private final ArrayDeque<T> items = new ArrayDeque<>(4);
    private int open;
    private long openBytes;
    // The client has taken these bytes beyond its turns' limit, and must repay them by skipping
    // turns.
    private long excessBytes;
    // This is the most open items since wasUneven() was called. The current number would mislead,
    // because a busy client also has few open items for a moment after many answers.
    private int peak;
    private boolean hasAdded;
  }

  private final ToIntFunction<T> bytesOf;
  private final Map<Client, Line<T>> lines = new HashMap<>();
  // These queues have the clients with waiting items, classified when each client was queued.
  private final ArrayDeque<Line<T>> few = new ArrayDeque<>();
  private final ArrayDeque<Line<T>> others = new ArrayDeque<>();
  // This counts the turns since the last turn of a busy client.
  private int turnsOfFew;
  // The clients with few items may take these bytes in return for a busy client's excess.
  private long owedBytes;
  // This client has the current turn. The field is null between turns.
  private Line<T> turn;
  // This field and the next count what the current turn has taken.
  private int turnItems;
  private long turnBytes;
  private int open;

  FairQueue(ToIntFunction<T> bytesOf) {
    this.bytesOf = bytesOf;
  }

  boolean isEmpty() {
    return turn == null && few.isEmpty() && others.isEmpty();
  }

  /** Returns the number of open items. */
  int open() {
    return open;
  }

  /** Returns the number of the client's open items. */
  int openOf(Client client) {
    Line<T> line = lines.get(client);
    return line == null ? 0 : line.open;
  }

  /** Returns the bytes of the client's open items. */
  long openBytesOf(Client client) {
    Line<T> line = lines.get(client);
    return line == null ? 0 : line.openBytes;
  }

  /**
   * Returns whether busy and light clients have competed since the last call: busy clients had most
   * of the open items, and a client that always had few has added one. Call this method regularly,
   * because idle clients are remembered until then.
   */
  boolean wasUneven() {
    boolean hasFew = false;
    long surplusOfMany = 0;
    for (Line<T> line : lines.values()) {
      hasFew |= line.hasAdded && line.peak <= FEW;
      surplusOfMany += line.peak > MANY ? line.peak : -line.peak;
      line.peak = line.open;
      line.hasAdded = false;
    }
    lines.values().removeIf(line -> line.open == 0);
    return hasFew && surplusOfMany > 0;
  }

  void add(Client client, T item) {
    open(client, bytesOf.applyAsInt(item));
    enqueue(client, item);
  }

  /** Counts an item as open ahead of its {@link #enqueue}. */
  void open(Client client, int bytes) {
    Line<T> line = lines.computeIfAbsent(client, none -> new Line<>());
    line.open++;
    line.openBytes += bytes;
    open++;
    line.peak = Math.max(line.peak, line.open);
    line.hasAdded = true;
  }

  void enqueue(Client client, T item) {
    Line<T> line = lines.get(client);
    line.items.add(item);
    if (line.items.size() == 1) { // The client whose turn it is has further items.
      giveTurn(line);
    }
  }

  private void giveTurn(Line<T> line) {
    (hasFew(line) ? few : others).add(line);
  }

  private boolean hasFew(Line<T> line) {
    return line.open <= FEW
        && (long) line.open * bytesOf.applyAsInt(line.items.element()) <= TURN_BYTES;
  }

  /** Takes the next item of the client whose turn it is. Returns null if no item is waiting. */
  T poll() {
    if (turn == null) {
      while (!few.isEmpty() && !hasFew(few.peek())) { // Every burst begins with a single item.
        others.add(few.remove());
      }
      boolean isOfFew =
          !few.isEmpty() && (others.isEmpty() || turnsOfFew < TURNS_OF_FEW || owedBytes > 0);
      turnsOfFew = isOfFew ? Math.min(turnsOfFew + 1, TURNS_OF_FEW) : 0;
      turn = isOfFew ? few.poll() : nextBusyClient();
      turnItems = 0;
      turnBytes = 0;
    }
    if (turn == null) {
      return null;
    }
    Line<T> line = turn;
    T item = line.items.remove();
    int bytes = bytesOf.applyAsInt(item);
    turnItems++;
    turnBytes += bytes;
    owedBytes = turnsOfFew == 0 ? turnBytes - TURN_BYTES : owedBytes - bytes;
    line.excessBytes += Math.max(0, turnBytes - TURN_BYTES);
    if (line.items.isEmpty()) {
      turn = null;
    } else if (turnItems == TURN_ITEMS || turnBytes >= TURN_BYTES) {
      turn = null;
      giveTurn(line);
    }
    return item;
  }

  private Line<T> nextBusyClient() {
    while (!others.isEmpty() && others.peek().excessBytes >= TURN_BYTES) {
      others.peek().excessBytes -= TURN_BYTES;
      others.add(others.remove());
    }
    return others.poll();
  }

  /** Returns whether the client has waiting items, and all of them have at least this size. */
  boolean hasOnlyItemsOf(Client client, int bytesMin) {
    Line<T> line = lines.get(client);
    return line != null
        && !line.items.isEmpty()
        && line.items.stream().allMatch(item -> bytesOf.applyAsInt(item) >= bytesMin);
  }

  /** Takes the items that meet the condition. */
  List<T> pollIf(Predicate<T> condition) {
    List<T> taken = new ArrayList<>();
    for (Line<T> line : lines.values()) {
      line.items.removeIf(item -> condition.test(item) && taken.add(item));
    }
    few.removeIf(line -> line.items.isEmpty());
    others.removeIf(line -> line.items.isEmpty());
    turn = turn == null || turn.items.isEmpty() ? null : turn;
    return taken;
  }

  /** Closes an item of the client, which must have been taken from the queue. */
  void close(Client client, int bytes) {
    open--;
    Line<T> line = lines.get(client);
    line.open--;
    line.openBytes -= bytes;
  }
}
