package app;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Counter;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;

/** Its member finds the others through the Hazelcast that Spring Boot starts. */
@SpringBootApplication
public class App {
  public static void main(String[] args) throws Exception {
    try (var context = SpringApplication.run(App.class, args)) {
      Checks.member(context.getBean(BalsaMember.class));
      Checks.expect(Hazelcast.getAllHazelcastInstances().size(), "^1$");
    }
    Checks.passed();
  }

  @Bean
  Counter orders(BalsaStore balsa) {
    return balsa.counter("orders");
  }

  @Bean
  @ConditionalOnProperty("hazelcast.port")
  Config hazelcast() {
    Config config = new Config().setProperty("hazelcast.phone.home.enabled", "false");
    config.setProperty("hazelcast.socket.bind.any", "false");
    var network = config.getNetworkConfig().setPort(Integer.getInteger("hazelcast.port"));
    network.getInterfaces().setEnabled(true).addInterface("127.0.0.1");
    network.getJoin().getAutoDetectionConfig().setEnabled(false);
    network.getJoin().getMulticastConfig().setEnabled(false);
    return config;
  }
}
