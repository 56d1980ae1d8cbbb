package io.balsa.machine;

/**
 * Application code that the leader runs for each command, one at a time. Only its writes, timers
 * and result are replicated, so it need not be deterministic.
 *
 * <p><b>It must keep its state in the {@link State}, and have no side effects.</b> Leadership
 * moves, and a command whose outcome was not committed runs again. To act on a change, watch the
 * machine's keys.
 *
 * <p>Commands and queries run on Balsa's own threads, never on an event loop, and queries run
 * concurrently with commands. They must not call the store through a client.
 *
 * <p>Java cannot stop a call that never returns. After four stuck commands of one machine, the
 * leader transfers leadership. After four stuck queries of one machine, the member refuses further
 * queries.
 *
 * @param <C> the type of commands and queries, usually a sealed interface of records
 * @param <R> the type of results
 */
public interface Machine<C, R> {
  /** Returns the name and the types that clients use. */
  MachineType<C, R> type();

  /**
   * Applies a command. Its writes become one revision.
   *
   * <p>Whatever it throws discards the writes and refuses the command, with the exception's
   * message. A command that does not return within {@code machine-timeout} is refused too, and its
   * thread is interrupted.
   *
   * @return the result, which may be null
   */
  R apply(C command, State state);

  /**
   * Answers a query on one member, without a log entry. The view includes every command that was
   * acknowledged before the query was sent. By default all queries are refused.
   *
   * @return the result, which may be null
   */
  default R query(C query, View view) {
    throw new UnsupportedOperationException("machine " + type().name() + " has no queries");
  }

  /**
   * Returns the version of this code, from 1. An ordinary upgrade need not change it: deploy the
   * new code in place of the old.
   *
   * <p>If old and new code must not alternate during a deployment, install a higher version beside
   * the old one. The cluster runs the old version until every member has the new one, and then
   * switches at one log entry. A member that has only the higher version runs it before the switch,
   * and warns.
   *
   * <p>The switch is final. A member that has only lower versions then runs no command, query or
   * timer of the machine. To return to old code, release it with a still higher version.
   */
  default int version() {
    return 1;
  }
}
