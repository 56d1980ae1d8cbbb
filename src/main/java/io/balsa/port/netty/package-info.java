/**
 * Works on the Netty channels beneath Vert.x's connections, which {@code Channels} finds. This
 * package knows connections and frames, and nothing of calls or of {@code io.balsa.port}.
 *
 * <ul>
 *   <li>Limits, described in {@code io.balsa.port}: {@code DescriptorReserve} (through {@code
 *       AcceptedConnections}), {@code ReadShare}, {@code WriteBacklog} (through {@code
 *       ReadPauses}), {@code OpenStreams}, {@code PacedTasks}, {@code ReceiveWindows}.
 *   <li>Fixes for clients that Vert.x would fail: {@code AuthorityRepair}, {@code UpgradeOffers},
 *       {@code LastRequests}, {@code LastStreams}, {@code PortServer}, {@code OrderlyServer}.
 *   <li>Little direct memory, on all ports and in clients: {@code HeapSockets}, {@code
 *       PiecewiseWrites}.
 *   <li>Clients that come to the peer port: {@code SecretClients}, {@code PortlessServerChannel}.
 *   <li>Speed: {@code ShortAnswers}, {@code JoinedBuffers}, {@code WriteBursts}, and {@code
 *       ResponseWindows} in clients.
 *   <li>Not for the client port: {@code PeerRequest}, {@code OptionalTlsServer}, {@code
 *       ConnectedGrpcClient}, {@code DefaultDiscovery}.
 * </ul>
 *
 * <p>Start with {@link io.balsa.port.netty.ClientServer}, which installs the handlers.
 */
package io.balsa.port.netty;
