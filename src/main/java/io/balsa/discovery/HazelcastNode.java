package io.balsa.discovery;

import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.ListenerConfig;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleListener;
import com.hazelcast.logging.Logger;
import io.balsa.data.Text;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.io.FileNotFoundException;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A Hazelcast member for one Balsa member, whose name and addresses are its attributes. They appear
 * when it joins and disappear when it leaves. Balsa stores nothing in it.
 */
final class HazelcastNode implements Presence {
  // The cluster manager of Vert.x expects it of every member, also of one without an event bus.
  private static final String VERTX_NODE_ID = "__vertx.nodeId";
  private static final String LOCAL_ADDRESS = "hazelcast.local.localAddress";
  private static final String LOGGING_TYPE = "hazelcast.logging.type";
  private static final String NAME = "balsa.name";
  private static final String PEER_URLS = "balsa.peer-urls";
  private static final String CLIENT_URLS = "balsa.client-urls";

  // Hazelcast's defaults suit a data store: timeouts of minutes, and a thread for each core.
  private static final Map<String, String> PROPERTIES =
      Map.ofEntries(
          Map.entry(LOGGING_TYPE, "slf4j"),
          Map.entry("hazelcast.phone.home.enabled", "false"),
          Map.entry("hazelcast.shutdownhook.enabled", "false"),
          Map.entry("hazelcast.health.monitoring.level", "OFF"),
          Map.entry("hazelcast.heartbeat.interval.seconds", "1"),
          Map.entry("hazelcast.max.no.heartbeat.seconds", "5"),
          Map.entry("hazelcast.merge.first.run.delay.seconds", "5"),
          Map.entry("hazelcast.merge.next.run.delay.seconds", "5"),
          Map.entry("hazelcast.wait.seconds.before.join", "1"),
          Map.entry("hazelcast.max.wait.seconds.before.join", "5"),
          Map.entry("hazelcast.max.join.seconds", "20"),
          Map.entry("hazelcast.operation.thread.count", "2"),
          Map.entry("hazelcast.operation.generic.thread.count", "2"),
          Map.entry("hazelcast.event.thread.count", "1"),
          Map.entry("hazelcast.io.thread.count", "1"));

  private final HazelcastInstance hazelcast;

  private HazelcastNode(HazelcastInstance hazelcast) {
    this.hazelcast = hazelcast;
  }

  /**
   * Sends the lines that Hazelcast logs outside of an instance to SLF4J too, unless the application
   * has chosen otherwise. Call this before any other use of Hazelcast, because its classes ask for
   * JVM options as soon as they are loaded.
   */
  static void chooseLogging() {
    Logger.newLoggerFactory(System.getProperty(LOGGING_TYPE, PROPERTIES.get(LOGGING_TYPE)));
  }

  /**
   * Starts Hazelcast and joins its cluster. Blocks for some seconds.
   *
   * @param self the name and addresses that the others see
   * @throws RuntimeException if Hazelcast cannot start; then everything is closed
   */
  static HazelcastNode start(HazelcastOptions options, Sighting self) throws FileNotFoundException {
    Config config = config(options, self);
    // Hazelcast checks its configuration, reports STARTING, and then joins.
    AtomicBoolean isJoining = new AtomicBoolean();
    LifecycleListener listener =
        event -> isJoining.compareAndSet(false, event.getState() == LifecycleState.STARTING);
    config.addListenerConfig(new ListenerConfig(listener));
    try {
      return new HazelcastNode(Hazelcast.newHazelcastInstance(config));
    } catch (RuntimeException e) {
      throw explained(e, config.getNetworkConfig().getPort(), isJoining.get());
    }
  }

  private static RuntimeException explained(RuntimeException failure, int port, boolean isJoining) {
    if (failure.getCause() instanceof BindException refused) {
      return new IllegalStateException(
          Text.format(
              "cannot listen on port %d (%s): choose another with the setting hazelcast-port",
              port, refused.getMessage()),
          failure);
    }
    // Hazelcast tells the reason only to its log.
    return isJoining && failure instanceof IllegalStateException
        ? new NotAdmittedException(
            "the Hazelcast cluster refused this member, and Hazelcast's log says why; if the other members run another minor version of Hazelcast, upgrade them too",
            failure)
        : failure;
  }

  /** Whether a Balsa member has started this Hazelcast. */
  static boolean isOne(HazelcastInstance hazelcast) {
    return hazelcast.getCluster().getLocalMember().getAttribute(NAME) != null;
  }

  /** A new Vert.x whose event bus is clustered, at the address of Hazelcast. */
  Future<Vertx> clusteredVertx(VertxOptions options) {
    String host = hazelcast.getCluster().getLocalMember().getAddress().getHost();
    if (hazelcast.getConfig().getNetworkConfig().getPublicAddress() == null
        && System.getProperty("hazelcast.local.publicAddress") == null) {
      options.getEventBusOptions().setHost(host);
    } else { // Behind NAT: this machine does not have that address.
      options
          .getEventBusOptions()
          .setHost(hazelcast.getConfig().getProperty(LOCAL_ADDRESS))
          .setClusterPublicHost(host);
    }
    return Vertx.builder()
        .with(options)
        .withClusterManager(new HazelcastClusterManager(hazelcast))
        .buildClustered();
  }

  @Override
  public List<Sighting> look() {
    return hazelcast.getCluster().getMembers().stream()
        .flatMap(
            member ->
                Sighting.parse(
                    member.getAttribute(NAME),
                    member.getAttribute(PEER_URLS),
                    member.getAttribute(CLIENT_URLS))
                    .stream())
        .toList();
  }

  @Override
  public void leave() {
    hazelcast.shutdown();
  }

  static Config config(HazelcastOptions options, Sighting self) throws FileNotFoundException {
    Config config =
        options.configFile().isPresent()
            ? Config.loadFromFile(options.configFile().get().toFile())
            : new Config();
    config.setClusterName(options.clusterName());
    PROPERTIES.forEach(config.getProperties()::putIfAbsent);
    config
        .getMultiMapConfig("__vertx.subs") // As the cluster manager needs it.
        .setBackupCount(1)
        .setValueCollectionType(MultiMapConfig.ValueCollectionType.SET);
    config
        .getMemberAttributeConfig()
        .setAttribute(VERTX_NODE_ID, UUID.randomUUID().toString())
        .setAttribute(NAME, self.name())
        .setAttribute(PEER_URLS, String.join(",", self.peerUrls()))
        .setAttribute(CLIENT_URLS, String.join(",", self.clientUrls()));
    SerializationConfig serialization = config.getSerializationConfig();
    if (serialization.getJavaSerializationFilterConfig() == null) {
      serialization.setJavaSerializationFilterConfig(filter(options.hasEventBus()));
    }
    NetworkConfig network = config.getNetworkConfig();
    if (options.port() != HazelcastOptions.PORT_OF_FILE) {
      network.setPort(options.port());
    }
    network.setPortAutoIncrement(false);
    // Hazelcast's list of interfaces would also drop the peers that are given by host name. And
    // outgoing sockets must stay unbound: behind NAT, Hazelcast would bind them to its public
    // address.
    options
        .listenAddress()
        .ifPresent(
            address -> {
              config.setProperty(LOCAL_ADDRESS, System.getProperty(LOCAL_ADDRESS, address));
              config.setProperty("hazelcast.socket.server.bind.any", "false");
            });
    options.join().ifPresent(join -> join(network.getJoin(), join, network.getPort()));
    return config;
  }

  /** Limits the Java objects that Hazelcast reads, because anyone who reaches it can send some. */
  private static JavaSerializationFilterConfig filter(boolean hasEventBus) {
    JavaSerializationFilterConfig filter = new JavaSerializationFilterConfig();
    if (hasEventBus) {
      filter.getWhitelist().addPrefixes("io.vertx."); // Beside Hazelcast's and the JDK's classes.
    } else {
      // Discovery stores nothing, so members exchange only Hazelcast's enums and exceptions.
      filter
          .setDefaultsDisabled(true)
          .getWhitelist()
          .addPrefixes("com.hazelcast.", "[")
          .addPackages("java.lang", "java.io", "java.util", "java.util.concurrent");
    }
    return filter;
  }

  private static void join(JoinConfig config, HazelcastOptions.Join join, int port) {
    config.getAutoDetectionConfig().setEnabled(false);
    config.getMulticastConfig().setEnabled(false);
    config.getTcpIpConfig().setEnabled(false);
    switch (join) {
      case HazelcastOptions.Multicast _ -> config.getMulticastConfig().setEnabled(true);
      case HazelcastOptions.TcpIp tcpIp ->
          config.getTcpIpConfig().setEnabled(true).setMembers(new ArrayList<>(tcpIp.members()));
      case HazelcastOptions.Kubernetes kubernetes ->
          config
              .getKubernetesConfig()
              .setEnabled(true)
              .setProperty("service-dns", kubernetes.serviceDns())
              .setProperty("service-port", String.valueOf(port));
    }
  }
}
