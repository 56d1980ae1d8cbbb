package io.balsa.spring;

import io.balsa.kit.Ports;
import java.nio.file.Path;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Application contexts with the auto-configurations that Balsa registers. */
final class Contexts {
  private static final List<Class<?>> REGISTERED =
      ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
          .filter(name -> name.startsWith("io.balsa."))
          .<Class<?>>map(name -> ClassUtils.resolveClassName(name, null))
          .toList();

  private Contexts() {}

  static ApplicationContextRunner plain() {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(REGISTERED.toArray(Class<?>[]::new)));
  }

  /** A member on free ports, with fast elections. */
  static ApplicationContextRunner member(Path directory) {
    return plain()
        .withPropertyValues(
            "balsa.autoconfigure=member",
            "balsa.member.data-dir=" + directory,
            "balsa.member.listen-client-urls=" + Ports.freeUrl(),
            "balsa.member.listen-peer-urls=" + Ports.freeUrl(),
            "balsa.member.heartbeat-interval=20ms",
            "balsa.member.election-timeout=PT0.2S");
  }

  static ApplicationContextRunner client(String endpoints) {
    return plain()
        .withPropertyValues("balsa.autoconfigure=client", "balsa.client.endpoints=" + endpoints);
  }
}
