package io.balsa.machine;

/**
 * Application code that every member runs for each command, in log order.
 *
 * <p><b>It must be deterministic.</b> Its writes and its result may depend only on the command and
 * on the {@link State}: not on fields that change, clocks, random numbers, I/O, the locale,
 * identity hash codes, or the iteration order of {@code Set.of} and {@code Map.of}. It must have no
 * side effects, because a member may run the same command more than once. To act on a change, watch
 * the machine's keys.
 *
 * <p>Commands run on one thread and queries on another, never on an event loop. While a command
 * runs, all later writes to the store wait.
 *
 * @param <C> commands and queries, usually a sealed interface of records
 * @param <R> results
 */
public interface Machine<C, R> {
  /** The name and the types that clients use. */
  MachineType<C, R> type();

  /**
   * Applies a command. Its writes become one revision.
   *
   * <p>An exception discards the writes and refuses the command, with the exception's message. An
   * {@link OutOfMemoryError} or a {@link LinkageError} stops the member instead.
   *
   * @return may be null
   */
  R apply(C command, State state);

  /**
   * Answers a query on one member, without a log entry. The view includes every command that was
   * acknowledged before the query was sent. By default all queries are refused.
   *
   * @return may be null
   */
  default R query(C query, View view) {
    throw new UnsupportedOperationException("machine " + type().name() + " has no queries");
  }

  /**
   * The version of this code, from 1. Any change in what a command does needs a new version.
   *
   * <p>To upgrade, install the new version beside the old one. The cluster runs the old version
   * until every member has the new one, and then switches at one log entry. The new version must
   * decode the values and timers of the old one.
   */
  default int version() {
    return 1;
  }
}
