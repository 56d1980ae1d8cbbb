package io.balsa.discovery;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A presence in the Hazelcast of the application that embeds this member. Its attributes cannot be
 * changed any more, so each member keeps an entry in a map. The entry expires after a crash, and is
 * written again after Hazelcast has lost it.
 */
final class SharedHazelcast implements Presence {
  private static final String MAP_PREFIX = "balsa.members.";
  private static final long TTL_SECONDS = 10;

  // By name and peer URLs, because two processes may use one name. The value is the client URLs.
  private final IMap<String, String> members;
  private final String key;
  private final String clientUrls;

  SharedHazelcast(HazelcastInstance hazelcast, String clusterName, Sighting self) {
    this.members = hazelcast.getMap(MAP_PREFIX + clusterName);
    this.key = self.name() + " " + String.join(",", self.peerUrls());
    this.clientUrls = String.join(",", self.clientUrls());
  }

  /**
   * The Hazelcast of the application, if the member cannot start its own: because that one has the
   * port, or because the options do not say how to join.
   *
   * @throws IllegalStateException if several qualify
   */
  static Optional<HazelcastInstance> find(HazelcastOptions options) {
    List<HazelcastInstance> all =
        Hazelcast.getAllHazelcastInstances().stream()
            .filter(each -> each.getLifecycleService().isRunning() && !HazelcastNode.isOne(each))
            .toList();
    List<HazelcastInstance> found =
        all.stream().filter(each -> port(each) == options.port()).toList();
    if (found.isEmpty()) { // With auto-increment, the second process of a machine has another port.
      found =
          all.stream()
              .filter(
                  each ->
                      !options.canJoin()
                          || each.getConfig().getNetworkConfig().getPort() == options.port())
              .toList();
    }
    if (found.size() > 1) {
      throw new IllegalStateException(
          "the application has Hazelcast members on ports "
              + found.stream().map(SharedHazelcast::port).sorted().toList()
              + ": choose one with hazelcastPort");
    }
    return found.stream().findFirst();
  }

  static int port(HazelcastInstance hazelcast) {
    return hazelcast.getCluster().getLocalMember().getAddress().getPort();
  }

  @Override
  public List<Sighting> look() {
    members.set(key, clientUrls, TTL_SECONDS, TimeUnit.SECONDS);
    return members.entrySet().stream()
        .flatMap(
            entry -> {
              String[] words = entry.getKey().split(" ", 2);
              return Sighting.parse(words[0], words[words.length - 1], entry.getValue()).stream();
            })
        .toList();
  }

  @Override
  public void leave() {
    members.delete(key);
  }
}
