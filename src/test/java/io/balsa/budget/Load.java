package io.balsa.budget;

import java.util.function.BiConsumer;

/**
 * Describes one workload of {@link HeapBudgetTest}: many requests of one kind, over one transport.
 *
 * @param count the number of requests that a flood should send; 0 for a load that fills the state
 *     by itself
 * @param share the budget share that must grow when the load fills the state; null for a flood
 * @param begin sends the requests, or passes them to the flood
 */
record Load(String name, int count, String share, BiConsumer<MeasuredMember, Flood> begin) {
  private static final int BYTES = 48 << 20; // More than any share for requests or answers.
  private static final int CALLS_MAX = 4_000;
  private static final int CONNECTIONS_MAX = 800;

  Load(String name, int count, BiConsumer<MeasuredMember, Flood> begin) {
    this(name, count, null, begin);
  }

  /** How many requests of this size are sent at once. */
  static int count(int bytes) {
    return Math.min(CALLS_MAX, BYTES / Math.max(1, bytes));
  }

  static Load http1(String name, Ask ask) {
    return new Load(
        "HTTP/1.1 " + name + " " + ask.bytes(),
        Math.min(CONNECTIONS_MAX, count(ask.bytes())),
        (measured, flood) -> flood.http1(measured.member.port(), ask));
  }

  static Load http2(String name, Ask ask) {
    return new Load(
        "HTTP/2 " + name + " " + ask.bytes(),
        count(ask.bytes()),
        (measured, flood) -> flood.http2(measured.member.port(), ask, Flood.FEW_CONNECTIONS));
  }

  boolean isState() {
    return share != null;
  }

  @Override
  public String toString() {
    return name;
  }
}
