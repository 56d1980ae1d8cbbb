/**
 * The ways from a client to a cluster: a member in the same Vert.x, HTTP to several endpoints, the
 * event bus. Each carries the documents of {@link io.balsa.protocol.RequestKind}; none knows what
 * they are for.
 *
 * <p>Start with {@link io.balsa.client.link.Link} and {@link io.balsa.client.link.LinkCalls}. Over
 * HTTP and the event bus a request can get lost: {@code RepeatedCall} makes the attempts, as {@code
 * Repetition} decides by the {@code Fault} of each. {@code Batches} carries the attempts of one
 * turn in one HTTP request, below these rules, and {@code LeaderPreference} directs them to the
 * leader. {@code HttpWatch} and {@code BusWatch} read watches, {@code HttpBackup} and {@code
 * LocalBackup} backups. {@code EtcdGateway} has the few requests that {@code /v1} lacks, and {@link
 * io.balsa.client.link.CommandLink} what only the command line needs.
 */
package io.balsa.client.link;
