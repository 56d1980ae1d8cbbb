/**
 * The client port: the life of a call, and all limits that keep a member alive and fair under any
 * client. The APIs ({@code io.balsa.api}) know protocols; they decide neither what is admitted nor
 * how much is buffered.
 *
 * <p>Each event loop has one {@link io.balsa.port.EventLoopState} with four parts. {@link
 * io.balsa.port.CallAdmission} admits or refuses what comes in. {@link io.balsa.port.ResponsePool}
 * makes what goes out wait for room. {@link io.balsa.port.ClientConnections} pings clients and
 * times them out. {@link io.balsa.port.EncodedEvents} lets watches share the encoding of a
 * revision. Each client stream with watches has a {@link io.balsa.port.WatchPump}. Calls are
 * counted for each loop; bytes come from {@link io.balsa.port.PortMemory}, the port's half of the
 * request, answer and watch shares of the member's memory budget. Limits that need Netty are in
 * {@code io.balsa.port.netty}.
 *
 * <p>An event loop without connections is never woken: each check has a {@link
 * io.balsa.bus.LazyTimer}. An embedded member also loads no API before its first request, which
 * waits in a {@link io.balsa.port.LazyApi}.
 *
 * <p>Every call is an {@link io.balsa.port.InboundCall}, which returns all that it holds when it is
 * closed. A <em>long call</em> is a stream, or a call that waits for a lock. The calls in a batch
 * have no {@code InboundCall} of their own: {@link io.balsa.port.CarriedCalls} counts each as a
 * request beside the one that carries them.
 *
 * <pre>
 *   state     counts as   next state
 *   ARRIVED   nothing     REQUEST by enter,  WATCH by enterWatch,  CLOSED by close
 *   REQUEST   a request   WATCH by enterWatch,  CLOSED by close
 *   WATCH     a watch     CLOSED by close
 *   CLOSED    nothing
 * </pre>
 *
 * <p>"Refused" below is HTTP 429, or gRPC {@code RESOURCE_EXHAUSTED} with etcd's "too many
 * requests". Numbers are defaults.
 *
 * <table>
 *   <caption>The limits of the client port, in the order in which a call meets them</caption>
 *   <tr><th>limit</th><th>where</th><th>protects</th><th>the client sees</th></tr>
 *   <tr><td>16 waiting handshakes per loop, of clients with the secret</td>
 *       <td>{@code SecretClients}</td><td>leases</td><td>a new connection is closed</td></tr>
 *   <tr><td>150 file descriptors stay free</td><td>{@code DescriptorReserve}</td>
 *       <td>the member's own files</td><td>a new connection is closed</td></tr>
 *   <tr><td>connections: a quarter of the budget</td><td>{@code ConnectionMemory}</td>
 *       <td>the heap</td><td>a new connection is closed</td></tr>
 *   <tr><td>16 KiB read per turn from a connection with 64 open calls</td>
 *       <td>{@code ReadShare}</td><td>other clients' latency</td><td>TCP backpressure</td></tr>
 *   <tr><td>a connection's share of open writes</td><td>{@code WriteBacklog}</td>
 *       <td>short GC pauses</td><td>TCP backpressure, for 0.1 s at most</td></tr>
 *   <tr><td>16 KiB of request line, 16 KiB of headers (HTTP/2: 80 KiB together)</td>
 *       <td>{@code ClientServer}</td><td>the heap</td><td>414, 431</td></tr>
 *   <tr><td>{@code --max-concurrent-streams}</td><td>{@code ClientServer}</td>
 *       <td>other connections</td><td>its HTTP/2 library queues further calls</td></tr>
 *   <tr><td>1,000,000 stream resets in 30 s</td><td>{@code ClientServer}</td>
 *       <td>CPU</td><td>GOAWAY</td></tr>
 *   <tr><td>8,192 requests per loop; for one connection as many as are still free</td>
 *       <td>{@code CallAdmission}</td><td>latency, other clients</td><td>refused</td></tr>
 *   <tr><td>{@code --max-request-bytes}</td><td>each API, as it reads a body</td>
 *       <td>the heap, the log</td><td>413, or etcd's error</td></tr>
 *   <tr><td>calls, heads and bodies: 7/8 of the request bytes; half of that for slow clients</td>
 *       <td>{@code CallAdmission}</td><td>the heap, fast clients</td><td>refused</td></tr>
 *   <tr><td>HTTP/2 windows: 64 KiB per stream, 1 MiB per connection</td>
 *       <td>{@code ReceiveWindows}</td><td>the heap</td><td>flow control</td></tr>
 *   <tr><td>extra credit for large bodies: 1 MiB per connection, half of the slow clients' bytes,
 *       and what the link carries in 1 s</td><td>{@code BodyCredit}</td><td>the heap, other calls</td>
 *       <td>a body takes more round trips</td></tr>
 *   <tr><td>watches: 1,000,000 per loop, 7/8 of the watch bytes</td>
 *       <td>{@code CallAdmission}</td><td>the heap</td><td>refused</td></tr>
 *   <tr><td>1,000 prompt refusals a second per loop</td><td>{@code CallAdmission}</td>
 *       <td>CPU for admitted calls</td><td>further refusals come up to 1 s late</td></tr>
 *   <tr><td>unread answers of 16 KiB or more: the answer bytes</td>
 *       <td>{@code ResponsePool}, {@code LongAnswer}</td><td>the heap</td>
 *       <td>a read waits and comes in parts, or is refused if it cannot; a write never is</td></tr>
 *   <tr><td>a lone answer that books in steps: 4 MiB and one more step</td>
 *       <td>{@code ResponsePool}</td><td>the heap</td><td>429</td></tr>
 *   <tr><td>unread answers of batches: half of the answer bytes</td><td>{@code CarriedCalls}</td>
 *       <td>the heap</td><td>calls are sent back to come alone</td></tr>
 *   <tr><td>encoded revisions: 1/16 of the streams' room, while that is free</td>
 *       <td>{@code EncodedEvents}</td><td>the heap</td><td>nothing</td></tr>
 *   <tr><td>256 KiB of unread events per watch</td><td>{@code WatchPump}</td><td>the heap</td>
 *       <td>the watch pauses; after some seconds it is resumed from the history, or ends as slow
 *       </td></tr>
 *   <tr><td>unread messages: 64 KiB per stream; for all, the watch bytes that are free</td>
 *       <td>{@code ResponseStream}, {@code ResponsePool}</td><td>the heap</td>
 *       <td>the stream pauses; it is reset if it reads nothing for 10 s while others wait</td></tr>
 *   <tr><td>unread events of ended SSE watches: half of those bytes</td><td>{@code SseWatch}</td>
 *       <td>the heap</td><td>the stream is reset, without a last event</td></tr>
 *   <tr><td>HTTP/2 streams, also those of ended calls: the request bytes and 8 MiB</td>
 *       <td>{@code OpenStreams}</td><td>the heap</td>
 *       <td>the connection with the most is closed</td></tr>
 *   <tr><td>with little direct memory, 60 KiB for each write to a socket</td>
 *       <td>{@code HeapSockets}</td><td>direct memory</td><td>nothing</td></tr>
 *   <tr><td>60 s to complete a request or to take a part of an answer</td>
 *       <td>{@code ClientConnections}</td><td>all shares</td><td>408, or the call ends</td></tr>
 *   <tr><td>60 s without a call or an answered ping; 20 s for a ping beside a long call</td>
 *       <td>{@code ClientConnections}</td><td>descriptors, lock queues</td>
 *       <td>the connection is closed</td></tr>
 * </table>
 *
 * <p>Start with {@link io.balsa.port.InboundCall}, then {@link io.balsa.port.CallAdmission}.
 */
package io.balsa.port;
