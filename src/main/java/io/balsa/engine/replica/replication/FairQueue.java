package io.balsa.engine.replica.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * A queue that shares its bytes equally among clients, by deficit round robin. In each round, a
 * client gets a credit of 64 KiB, and takes its oldest items for as long as its credit covers them.
 * An item of 1 MB therefore waits for 16 rounds.
 *
 * <p>A <i>light</i> client, whose few open items fit into one round's credit, does not wait for the
 * round. Light clients come first, as in FQ-CoDel. Together they get at most as many bytes as the
 * <i>busy</i> clients, so they cannot starve those.
 *
 * <p>An item is <i>open</i> from {@link #open(Client, int)} until {@link #close}, which is also
 * after it was taken from the queue.
 */
final class FairQueue<T> {
  private static final int FEW = 16;
  private static final int MANY = 64;
  private static final int QUANTUM_BYTES = 64 << 10;
  // Even a tiny item takes CPU time. A turn of 32 such items lets their responses be sent together.
  private static final int COST_BYTES_MIN = QUANTUM_BYTES / 32;

  /** Holds one client's waiting items, and counts its open items. */
  private static final class Line<T> {
    private final ArrayDeque<T> items = new ArrayDeque<>(4);
    private int open;
    private long openBytes;
    private long creditBytes;
    // This is the most open items in the current interval. The current number would mislead,
    // because a busy client also has few open items for a moment after many answers.
    private int peak;
    private boolean hasAdded;

    private boolean isLight() {
      return open <= FEW && openBytes <= QUANTUM_BYTES;
    }
  }

  private final ToIntFunction<T> bytesOf;
  private final Map<Client, Line<T>> lines = new HashMap<>();
  // Each client with waiting items is in one of these queues.
  private final ArrayDeque<Line<T>> light = new ArrayDeque<>();
  private final ArrayDeque<Line<T>> busy = new ArrayDeque<>();
  // The light clients may take this much before the next item of a busy client.
  private long lightCreditBytes = QUANTUM_BYTES;
  private int open;

  FairQueue(ToIntFunction<T> bytesOf) {
    this.bytesOf = bytesOf;
  }

  boolean isEmpty() {
    return light.isEmpty() && busy.isEmpty();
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
   * Returns whether busy and light clients have competed in the current interval: busy clients had
   * most of the open items, and a client that always had few has added one.
   */
  boolean isUneven() {
    boolean hasFew = false;
    long surplusOfMany = 0;
    for (Line<T> line : lines.values()) {
      hasFew |= line.hasAdded && line.peak <= FEW;
      surplusOfMany += line.peak > MANY ? line.peak : -line.peak;
    }
    return hasFew && surplusOfMany > 0;
  }

  /** Begins a new interval for {@link #isUneven}, and forgets idle clients. Call it regularly. */
  void tick() {
    lines.values().removeIf(line -> line.open == 0);
    for (Line<T> line : lines.values()) {
      line.peak = line.open;
      line.hasAdded = false;
    }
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
    if (line.items.size() == 1) {
      line.creditBytes = 0;
      light.add(line); // Every burst begins with a single item, so poll() classifies the client.
    }
  }

  /** Takes the next item, or returns null if no item is waiting. */
  T poll() {
    while (!light.isEmpty() && !light.peek().isLight()) {
      joinNextRound(light.remove());
    }
    if (busy.isEmpty()) {
      return light.isEmpty() ? null : take(light);
    }
    if (!light.isEmpty() && lightCreditBytes > 0) {
      lightCreditBytes -= nextCost(light);
      return take(light);
    }
    while (busy.peek().creditBytes < nextCost(busy)) {
      joinNextRound(busy.remove());
    }
    int cost = nextCost(busy);
    busy.peek().creditBytes -= cost;
    lightCreditBytes = Math.min(lightCreditBytes, QUANTUM_BYTES) + cost;
    return take(busy);
  }

  private void joinNextRound(Line<T> line) {
    line.creditBytes += QUANTUM_BYTES;
    busy.add(line);
  }

  /** Returns the cost of the first client's oldest item. */
  private int nextCost(ArrayDeque<Line<T>> clients) {
    return Math.max(COST_BYTES_MIN, bytesOf.applyAsInt(clients.element().items.element()));
  }

  /** Takes the first client's oldest item. */
  private T take(ArrayDeque<Line<T>> clients) {
    ArrayDeque<T> items = clients.element().items;
    if (items.size() == 1) {
      clients.remove();
    }
    return items.remove();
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
    light.removeIf(line -> line.items.isEmpty());
    busy.removeIf(line -> line.items.isEmpty());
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
