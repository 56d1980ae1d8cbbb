/**
 * The life of a managed member as a state machine: it finds its place in a cluster, serves, hands
 * over, heals, recovers and ends. Pure: no clock, IO, thread, logger or randomness of its own.
 *
 * <p>The process and the simulator each implement {@link io.balsa.engine.life.Host} and {@link
 * io.balsa.engine.life.Run}. They carry out its steps and report events, all on one thread, and
 * decide nothing.
 *
 * <p>Start with {@link io.balsa.engine.life.LifeCycle}. {@code Arrival} has the steps from the data
 * directory to a place in the cluster.
 */
package io.balsa.engine.life;
