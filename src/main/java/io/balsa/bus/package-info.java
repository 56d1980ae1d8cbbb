/**
 * How the verticles of one member find and talk to each other: addresses with the member's name in
 * them, a codec that passes immutable values as they are, and the client side of the replica.
 *
 * <p>The clients of a managed member send through its {@link io.balsa.bus.ReplicaProxy}, which
 * answers while no replica runs.
 *
 * <p>A {@link io.balsa.bus.EventLoopPlacement} keeps them, and a client, off the event loops that
 * the application is most likely to block.
 *
 * <p>All traffic here is local to the JVM, also when the event bus is clustered. Start with {@link
 * io.balsa.bus.Addresses}, then {@link io.balsa.bus.ReplicaClient}. The event-bus API and the
 * embedded client use it through a {@link io.balsa.bus.Collector}.
 *
 * <p>In a chain of futures, a step that must run before the next stage goes into {@code andThen},
 * with {@link io.balsa.bus.Steps}: Vert.x may run {@code onSuccess} and {@code onFailure} later. A
 * response gets its handlers in the stage that sends its request. {@code FutureChainsTest} checks
 * both.
 */
package io.balsa.bus;
