package app;

import com.hazelcast.config.Config;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.DistributedObject;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.MemberSettings;
import java.util.List;

/**
 * One of three instances. Arguments: its name, its Hazelcast port, the Hazelcast addresses of all.
 */
public class App {
  public static void main(String[] args) throws Exception {
    HazelcastInstance hazelcast =
        Hazelcast.newHazelcastInstance(onLoopback(Integer.parseInt(args[1]), args[2]));
    MemberSettings settings =
        Checks.settings()
            .name(args[0])
            .set("discovery", "hazelcast")
            .set("founders", List.of("n1", "n2", "n3"));
    try (var balsa = BalsaMember.start(settings)) {
      Checks.member(balsa);
      Checks.expect(Hazelcast.getAllHazelcastInstances().size(), "^1$");
      Checks.expect(
          hazelcast.getDistributedObjects().stream().map(DistributedObject::getName).toList(),
          "balsa\\.members\\.");
      balsa.counter("instances").increment();
      Checks.await(balsa.counter("instances")::get, "^3$");
      System.out.println("counted three instances");
      System.in.read(); // The others need this member for their quorum until the test says so.
    } finally {
      hazelcast.shutdown();
    }
    Checks.passed();
  }

  private static Config onLoopback(int port, String addresses) {
    Config config =
        new Config()
            .setProperty("hazelcast.phone.home.enabled", "false")
            .setProperty("hazelcast.socket.bind.any", "false")
            .setProperty("hazelcast.logging.type", "slf4j");
    NetworkConfig network = config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
    network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    network.getJoin().getTcpIpConfig().setEnabled(true).addMember(addresses);
    return config;
  }
}
