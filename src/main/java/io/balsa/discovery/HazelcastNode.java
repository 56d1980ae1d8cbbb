package io.balsa.discovery;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.MultiMapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.spi.cluster.hazelcast.HazelcastClusterManager;
import java.io.FileNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A Vert.x that is clustered by Hazelcast. Each Hazelcast member has the name and the addresses of
 * its Balsa member as attributes, which appear when it joins and disappear when it leaves.
 * Hazelcast stores nothing else, and Balsa members do not talk over its event bus.
 */
public final class HazelcastNode implements Discovery {
  // By then it has joined the others or given up, even on a busy machine.
  private static final long START_SECONDS_MAX = 90;
  private static final int TEXT_CHARACTERS_MAX = 4_096;
  private static final String NAME = "balsa.name";
  private static final String PEER_URLS = "balsa.peer-urls";
  private static final String CLIENT_URLS = "balsa.client-urls";

  // Hazelcast's defaults suit a data store: timeouts of minutes, and a thread for each core.
  private static final Map<String, String> PROPERTIES =
      Map.ofEntries(
          Map.entry("hazelcast.logging.type", "slf4j"),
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

  private final Vertx vertx;
  private final HazelcastInstance hazelcast;

  private HazelcastNode(Vertx vertx, HazelcastInstance hazelcast) {
    this.vertx = vertx;
    this.hazelcast = hazelcast;
  }

  /**
   * Starts Hazelcast and joins its cluster, which takes some seconds.
   *
   * @param self the name and addresses that the others see
   * @param vertxOptions of the new Vert.x. If they have no host for the event bus, it is that of
   *     Hazelcast
   * @return fails if Hazelcast cannot start; then everything is closed
   */
  public static Future<HazelcastNode> start(
      HazelcastOptions options, Sighting self, VertxOptions vertxOptions) {
    Promise<HazelcastNode> started = Promise.promise();
    // The classes of Hazelcast take a second or two to load, and callers may be on an event loop.
    new Thread(
            () ->
                Future.succeededFuture()
                    .compose(none -> build(options, self, vertxOptions))
                    .onComplete(started),
            "balsa-hazelcast")
        .start();
    return started.future();
  }

  private static Future<HazelcastNode> build(
      HazelcastOptions options, Sighting self, VertxOptions vertxOptions) {
    HazelcastClusterManager cluster;
    try {
      cluster = new HazelcastClusterManager(config(options, self));
    } catch (FileNotFoundException | RuntimeException e) { // It refuses a bad file with any.
      return Future.failedFuture(e);
    }
    Future<Vertx> starting =
        Vertx.builder().with(vertxOptions).withClusterManager(cluster).buildClustered();
    return starting
        .timeout(START_SECONDS_MAX, TimeUnit.SECONDS)
        .onFailure(late -> starting.onSuccess(Vertx::close))
        .map(vertx -> new HazelcastNode(vertx, cluster.getHazelcastInstance()));
  }

  /** The clustered Vert.x, which {@link #close} closes. */
  public Vertx vertx() {
    return vertx;
  }

  /** Leaves the Hazelcast cluster and closes the Vert.x. */
  public Future<Void> close() {
    return vertx.close();
  }

  @Override
  public List<Sighting> sightings() {
    List<Sighting> sightings = new ArrayList<>();
    try {
      for (Member member : hazelcast.getCluster().getMembers()) {
        String name = text(member, NAME);
        List<String> peerUrls = urls(text(member, PEER_URLS));
        if (Names.isName(name) && !peerUrls.isEmpty()) {
          sightings.add(new Sighting(name, peerUrls, urls(text(member, CLIENT_URLS))));
        }
      }
    } catch (HazelcastInstanceNotActiveException e) {
      return List.of(); // Hazelcast has stopped.
    }
    return sightings;
  }

  private static String text(Member member, String attribute) {
    String text = member.getAttribute(attribute);
    return text == null || text.length() > TEXT_CHARACTERS_MAX ? "" : text;
  }

  private static List<String> urls(String text) {
    return List.of(text.split(",")).stream()
        .filter(url -> Endpoint.parse(url).isPresent())
        .toList();
  }

  private static Config config(HazelcastOptions options, Sighting self)
      throws FileNotFoundException {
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
        .setAttribute(NAME, self.name())
        .setAttribute(PEER_URLS, String.join(",", self.peerUrls()))
        .setAttribute(CLIENT_URLS, String.join(",", self.clientUrls()));
    SerializationConfig serialization = config.getSerializationConfig();
    if (serialization.getJavaSerializationFilterConfig() == null) {
      // Anyone who reaches the port can send Java objects. Hazelcast's default filter allows its
      // own
      // classes and safe classes of Java; the event bus also needs those of Vert.x.
      JavaSerializationFilterConfig filter = new JavaSerializationFilterConfig();
      filter.getWhitelist().addPrefixes("io.vertx.");
      serialization.setJavaSerializationFilterConfig(filter);
    }
    NetworkConfig network = config.getNetworkConfig();
    if (options.port() != HazelcastOptions.PORT_OF_FILE) {
      network.setPort(options.port());
    }
    network.setPortAutoIncrement(false);
    options
        .listenAddress()
        .ifPresent(
            address -> {
              config.setProperty("hazelcast.socket.bind.any", "false");
              network.getInterfaces().clear().addInterface(address).setEnabled(true);
            });
    options.join().ifPresent(join -> join(network.getJoin(), join, network.getPort()));
    return config;
  }

  private static void join(JoinConfig config, HazelcastOptions.Join join, int port) {
    config.getAutoDetectionConfig().setEnabled(false);
    config.getMulticastConfig().setEnabled(join instanceof HazelcastOptions.Multicast);
    config.getTcpIpConfig().setEnabled(false);
    if (join instanceof HazelcastOptions.TcpIp tcpIp) {
      config.getTcpIpConfig().setEnabled(true).setMembers(new ArrayList<>(tcpIp.members()));
    } else if (join instanceof HazelcastOptions.Kubernetes kubernetes) {
      config
          .getKubernetesConfig()
          .setEnabled(true)
          .setProperty("service-dns", kubernetes.serviceDns())
          .setProperty("service-port", String.valueOf(port));
    }
  }
}
