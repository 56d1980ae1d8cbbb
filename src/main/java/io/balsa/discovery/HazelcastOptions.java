package io.balsa.discovery;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The address of this Hazelcast member, and how it finds the others.
 *
 * @param clusterName keeps Hazelcast clusters apart
 * @param port the only port that is tried, or {@link #PORT_OF_FILE}
 * @param listenAddress empty for all addresses of the machine, unless {@code configFile} chooses
 *     one
 * @param configFile Hazelcast's own XML or YAML file; these options override it
 * @param join empty if {@code configFile} configures it, or to use the application's Hazelcast
 * @param hasEventBus whether the member's Vert.x event bus is clustered
 */
public record HazelcastOptions(
    String clusterName,
    int port,
    Optional<String> listenAddress,
    Optional<Path> configFile,
    Optional<Join> join,
    boolean hasEventBus) {
  /** As the port: that of {@code configFile}. */
  public static final int PORT_OF_FILE = 0;

  /** Whether these options are enough to start a Hazelcast that finds the others. */
  boolean canJoin() {
    return join.isPresent() || configFile.isPresent();
  }

  /** How the other members are found. */
  public sealed interface Join {}

  /**
   * At fixed addresses.
   *
   * @param members {@code host:port}, at least one
   */
  public record TcpIp(List<String> members) implements Join {
    public TcpIp {
      members = List.copyOf(members);
    }
  }

  /** By multicast on the local network. */
  public record Multicast() implements Join {}

  /**
   * By the DNS name of a headless service.
   *
   * @param serviceDns its full name, with an address for each member
   */
  public record Kubernetes(String serviceDns) implements Join {}
}
