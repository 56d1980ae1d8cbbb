/**
 * The ways from a client to a cluster, and the rules that they share. The transports are the
 * subpackages {@code http}, {@code bus} and {@code local}. Each carries the documents of {@link
 * io.balsa.protocol.RequestKind}; none knows what they are for.
 *
 * <p>Start with {@link io.balsa.client.link.Link} and {@link io.balsa.client.link.LinkCalls}. On a
 * {@link io.balsa.client.link.RemoteLink} a request can get lost: {@code RepeatedCall} makes the
 * attempts, as {@code Repetition} decides by the {@code Fault} of each. {@code Flight} and {@code
 * Window} decide when a call is sent. A {@link io.balsa.client.link.FailoverLink} also chooses the
 * endpoint, with {@code LeaderPreference}, and replaces the connections that {@code
 * ConnectionCheck} finds silent. Each of its attempts first passes the {@code ClusterGate}, which
 * refuses it if {@code ClusterCheck} finds that the endpoints belong to different clusters.
 *
 * <p>Nothing here has a socket or a clock of its own, so the simulator runs it.
 */
package io.balsa.client.link;
