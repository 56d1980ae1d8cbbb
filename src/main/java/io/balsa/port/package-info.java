/**
 * What the client APIs share: the options of the client port, and the life of a call on it.
 *
 * <p>An API checks a request, maps it to a {@link io.balsa.engine.request.Request}, makes one call
 * through {@link io.balsa.bus.ReplicaClient} and maps the reply. It makes no decision about data.
 *
 * <p>Every call is an {@link io.balsa.port.InboundCall}. Its states, and what it counts as in the
 * {@link io.balsa.port.InFlightLimits}:
 *
 * <pre>
 *   state     counts as   next state
 *   ARRIVED   nothing     REQUEST by enter,  WATCH by enterWatch,  CLOSED by close
 *   REQUEST   a request   WATCH by enterWatch,  CLOSED by close
 *   WATCH     a watch     CLOSED by close
 *   CLOSED    nothing
 * </pre>
 *
 * <p>Until its request is complete, a call is under the {@link io.balsa.port.SlowClientTimeouts}.
 *
 * <p>While clients compete, a connection with many open writes is not read ({@link
 * io.balsa.port.netty.WriteBacklog}). What is left of a closed call of HTTP/2 counts among the
 * {@link io.balsa.port.netty.OpenStreams}.
 *
 * <p>Start with {@link io.balsa.port.InboundCall}, then {@code io.balsa.api.http}.
 */
package io.balsa.port;
