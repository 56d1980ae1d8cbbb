/**
 * Models the life cycle of a managed member as a state machine. The member joins a cluster, serves,
 * hands over and stops. It may also rejoin after damage, or recover its cluster from a lost
 * majority. The code is pure: it has no clock, IO, thread, logger or randomness of its own.
 *
 * <p>The real process and the simulator each implement {@link io.balsa.engine.life.Host} and {@link
 * io.balsa.engine.life.Run}. They carry out the steps and report events, all on one thread, and
 * make no decisions.
 *
 * <p>Start with {@link io.balsa.engine.life.LifeCycle}. {@code StartupSequence} has the steps from
 * opening the data directory to being admitted.
 */
package io.balsa.engine.life;
