package io.balsa.engine.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * A queue in which clients take turns. A turn takes some items of one client, in the order in which
 * they came. Clients that have few items open come first, but every fourth turn is one of the
 * others, if there are any. An item is open from {@link #add} until {@link #close}, and so still
 * after it was taken.
 */
final class FairQueue<T> {
  private static final int FEW = 16;
  private static final int MANY = 64;
  private static final int TURNS_OF_FEW = 3; // Before one of the others.
  private static final int TURN_ITEMS = 32; // The answers of one client are sent together.

  /** What one client has open. */
  private static final class Line<T> {
    private final ArrayDeque<T> items = new ArrayDeque<>(4); // Not taken yet.
    private int open;
  }

  private final Map<Client, Line<T>> lines = new HashMap<>();
  // Those with items, by what was open when they were put there.
  private final ArrayDeque<Line<T>> few = new ArrayDeque<>();
  private final ArrayDeque<Line<T>> others = new ArrayDeque<>();
  private int turnsOfFew; // Since one of the others.
  private Line<T> turn; // Null between turns.
  private int turnItems; // Taken in it.
  private int open;
  private boolean isUneven;

  boolean isEmpty() {
    return turn == null && few.isEmpty() && others.isEmpty();
  }

  /** How many items are open. */
  int open() {
    return open;
  }

  /** How many items of the client are open. */
  int openOf(Client client) {
    Line<T> line = lines.get(client);
    return line == null ? 0 : line.open;
  }

  /**
   * Whether, since this was asked last, a client with few open items has added one while the
   * clients had many on average.
   */
  boolean wasUneven() {
    boolean was = isUneven;
    isUneven = false;
    return was;
  }

  void add(Client client, T item) {
    Line<T> line = lines.computeIfAbsent(client, none -> new Line<>());
    line.open++;
    open++;
    isUneven |= line.open <= FEW && open > MANY * lines.size();
    line.items.add(item);
    if (line.items.size() == 1) { // It is not the one whose turn it is: that has more.
      giveTurn(line);
    }
  }

  private void giveTurn(Line<T> line) {
    (line.open <= FEW ? few : others).add(line);
  }

  /** Takes the next item of the client whose turn it is; null if there is none. */
  T poll() {
    if (turn == null) {
      boolean isOfFew = !few.isEmpty() && (others.isEmpty() || turnsOfFew < TURNS_OF_FEW);
      turnsOfFew = isOfFew ? turnsOfFew + 1 : 0;
      turn = (isOfFew ? few : others).poll();
      turnItems = 0;
    }
    if (turn == null) {
      return null;
    }
    Line<T> line = turn;
    T item = line.items.remove();
    turnItems++;
    if (line.items.isEmpty()) {
      turn = null;
    } else if (turnItems == TURN_ITEMS) {
      turn = null;
      giveTurn(line);
    }
    return item;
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

  /** An item of the client is done with, which was taken. */
  void close(Client client) {
    open--;
    Line<T> line = lines.get(client);
    line.open--;
    if (line.open == 0) {
      lines.remove(client);
    }
  }
}
