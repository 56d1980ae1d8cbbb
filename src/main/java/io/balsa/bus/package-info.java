/**
 * How the verticles of one member find and talk to each other: addresses with the member's name in
 * them, a codec that passes immutable values as they are, and the client side of the replica.
 *
 * <p>The clients of a managed member send through its {@link io.balsa.bus.StandIn}, which answers
 * while no replica runs.
 *
 * <p>An {@link java.lang.Error} may cost any task or event loop. An {@link io.balsa.bus.ErrorTrap}
 * notices that, and the {@link io.balsa.bus.Watchdog} is the thread that can still act on it.
 *
 * <p>All traffic here is local to the JVM, also when the event bus is clustered. Start with {@link
 * io.balsa.bus.Addresses}, then {@link io.balsa.bus.ReplicaClient}. The event-bus API and the
 * embedded client use it through a {@link io.balsa.bus.Collector}.
 */
package io.balsa.bus;
