/**
 * The peer transport. Each member opens one message stream to each other member ({@link
 * io.balsa.verticle.peer.MessageLink}), and one stream for each snapshot that it sends ({@link
 * io.balsa.verticle.peer.SnapshotSender}); both use {@link io.balsa.verticle.peer.OutboundStream}.
 * The server is {@link io.balsa.verticle.peer.PeerServer}, with {@link
 * io.balsa.verticle.peer.InboundStream} for the handshake and {@link
 * io.balsa.verticle.peer.SnapshotReceiver} for snapshots.
 *
 * <p>The server also answers unary calls of processes that are not members yet: who is in the
 * cluster, whether they may join, and the request to be added. {@link
 * io.balsa.verticle.peer.PeerDirectory} is their client. A process without data answers them before
 * it has a transport, on a {@link io.balsa.verticle.peer.PeerPort} of its own. Who is heard is
 * decided by {@link io.balsa.engine.membership.identity.PeerGate}, through {@link
 * io.balsa.verticle.peer.Handshakes}.
 *
 * <p>A member is dialled at these URLs, in order: those that it has sent itself, those found by
 * discovery, those in the log and those in the settings. For a host name, the address on which it
 * listens or from which it has just connected is tried first. The handshake proves its identity.
 *
 * <p>After the handshake, frames and messages of unknown kinds are skipped.
 *
 * <p>With TLS the certificate of a peer must be signed by the authority of the members and have one
 * of the {@link io.balsa.verticle.peer.AllowedNames}. The server checks it for every call, the
 * client for every connection.
 *
 * <p>A cluster secret takes the place of the authority: see {@link
 * io.balsa.net.SecretCertificates}. A member's one {@link io.balsa.verticle.peer.SecretGuard}
 * outlives its ports and transports, and knows whether plain text is still allowed. {@link
 * io.balsa.engine.membership.identity.TlsTransition} decides when that ends. Connections of clients
 * leave the port before their handshake: see {@link io.balsa.port.netty.SecretClients}.
 *
 * <p>A lost stream is opened again immediately. If the connection is refused, the process at the
 * other end has ended, and raft is told: if it was the leader, an election starts without a
 * timeout.
 *
 * <p>This package decides nothing about consensus. Messages may be lost, and then raft is told that
 * the member is unreachable; within one stream they are never reordered. Memory is bounded by
 * limits for each queue and each frame, and by one part of a snapshot at a time. Compressed calls
 * are refused before they are unpacked.
 *
 * <p>All objects are confined to the context of their verticle. Start with {@link
 * io.balsa.verticle.PeerVerticle}.
 */
package io.balsa.verticle.peer;
