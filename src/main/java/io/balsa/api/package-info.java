/**
 * What the client APIs share: the options of the client port, and the life of a call on it.
 *
 * <p>An API checks a request, maps it to a {@link io.balsa.engine.request.Request}, makes one call
 * through {@link io.balsa.bus.ReplicaClient} and maps the reply. It makes no decision about data.
 *
 * <p>Every call is an {@link io.balsa.api.InboundCall}. Its states, and what it counts as in the
 * {@link io.balsa.api.InFlightLimits}:
 *
 * <pre>
 *   state     counts as   next state
 *   ARRIVED   nothing     REQUEST by enter,  WATCH by enterWatch,  CLOSED by close
 *   REQUEST   a request   WATCH by enterWatch,  CLOSED by close
 *   WATCH     a watch     CLOSED by close
 *   CLOSED    nothing
 * </pre>
 *
 * <p>Until its request is complete, a call is under the {@link io.balsa.api.SlowClientTimeouts}.
 *
 * <p>While clients compete, a connection with many open writes is not read ({@link
 * io.balsa.api.WriteBacklog}). What is left of a closed call of HTTP/2 counts among the {@link
 * io.balsa.api.OpenStreams}.
 *
 * <p>Start with {@link io.balsa.api.InboundCall}, then {@code io.balsa.api.http}.
 */
package io.balsa.api;
