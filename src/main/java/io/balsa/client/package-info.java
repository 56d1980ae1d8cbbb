// Maintainers start with the package description of io.balsa.client.core.

/**
 * The Vert.x client API. Start with {@link io.balsa.client.BalsaClient}, which describes errors,
 * retries and the client's lifecycle. Every interface has an RxJava 3 counterpart of the same name
 * in {@code io.balsa.rxjava3.client}, whose description has the rules for disposal.
 *
 * <p>The interfaces are thread-safe. Results are immutable, apart from the buffers and JSON objects
 * that they contain. Options are mutable and not thread-safe; they are validated by the call that
 * uses them. The JSON form of both is that of the HTTP API and the event bus.
 *
 * <p>Unless stated otherwise, arguments must not be null, and return values, record components and
 * the results of futures other than {@code Future<Void>} are never null. A null argument does not
 * always throw a {@link java.lang.NullPointerException}: the future may fail instead.
 *
 * <p>If Vert.x has more than one event loop, a client renews its leases on another one than that of
 * the code that created it, or that started its member. Stream handlers and scoped work that belong
 * to no verticle stay off that loop too. Any other verticle may share it, so do not block.
 *
 * <h2>Batching</h2>
 *
 * <p>An HTTP client sends the key operations, commands and queries of one event loop iteration as
 * one request, without waiting for more. Each call keeps its own outcome, deadline and idempotency
 * key. A client that writes a lot moves to the leader, if that is one of its endpoints.
 *
 * <p>A call is sent on its own if it exceeds 16 KiB, comes from a worker or virtual-thread
 * verticle, or is traced, or if the member or a proxy does not accept batches. A {@code get} of a
 * value above 32 KiB takes a second request.
 *
 * <h2>Large responses</h2>
 *
 * <p>The embedded client and the event bus deliver a page of a range, a transaction result or a
 * watch revision as a single object. Large responses are assembled one at a time per Vert.x
 * instance, in addition to the shares of the member's memory budget. Each is copied once, so keep
 * twice its size free. The size limit is:
 *
 * <ul>
 *   <li>a quarter of the heap for the embedded client and {@code --event-bus local}, where each
 *       item counts as its key, its value and 400 bytes;
 *   <li>an eighth of the heap for {@code --event-bus clustered}, where keys and values count with
 *       their JSON-encoded length.
 * </ul>
 *
 * <p>If a response exceeds the limit, or waits too long behind others:
 *
 * <ul>
 *   <li>A read is refused as {@code invalid} (400), so request less data; or with status 429 after
 *       the request timeout.
 *   <li>A write is applied, but fails as {@code answer-lost} (409) in both cases.
 *   <li>A watch fails with status 400 and the reason; or the member ends it as {@code slow} after
 *       60 s, and the client resumes it.
 * </ul>
 *
 * <p>The HTTP and etcd APIs stream their responses, so this limit does not apply to them. An HTTP
 * client refuses a page larger than an eighth of its own heap as {@code too-large}; {@code scan}
 * and {@code mirror} then read smaller pages.
 *
 * <h2>Failover</h2>
 *
 * <p>Streams ({@code watch}, {@code mirror}, {@code observe}) and waiting calls ({@code lock},
 * {@code campaign}, a latch's {@code await}) detect the failure of their member and resume on
 * another one, without gaps or duplicates. Resuming takes at most one request timeout after
 * detection. A normal leader election interrupts nothing. With the default timeouts:
 *
 * <ul>
 *   <li>A killed member is detected immediately; after 7 s on the event bus, or if its host is
 *       gone.
 *   <li>A paused or hung member is detected after 3 s over HTTP/2. Otherwise it takes 7 s. Its
 *       embedded client resumes with the process, but loses its leases.
 *   <li>A member that is partitioned from its peers, or cannot keep up with them, is detected after
 *       five election timeouts (5 s). The streams and latches of its embedded client wait until it
 *       has a quorum again.
 *   <li>A member that is removed, or stopped by a disk failure, is detected immediately. Its
 *       embedded client is closed, and all calls fail with the cause.
 * </ul>
 *
 * <p>Lease renewals also fail over. If none succeeds within the TTL, {@code ended()} of the lease,
 * lock or leadership fails, and so does a pending {@code lock} or {@code campaign}. A service
 * registration is restored as soon as a member responds; until then {@code update} fails.
 *
 * <p>If no member can serve a stream, the client logs a warning and keeps retrying, so a mirror
 * survives a restart or restore of the cluster. A mirror, an {@code observe} or a wait for a latch
 * that begins during an outage waits until the cluster is available. See {@link
 * io.balsa.client.WatchOptions#setOutageMillis} to set a limit.
 *
 * <p>An HTTP client pings each connection, and replaces one that has been silent for 3 s; with a
 * longer request timeout, for three sevenths of that. With a single endpoint, it also replaces the
 * connection to a member that has no leader. It therefore fails over behind a load balancer too,
 * and with one host name for several addresses. Behind a proxy that supports only HTTP/1.1, it
 * falls back to that, with one connection per request and per watch.
 */
package io.balsa.client;
