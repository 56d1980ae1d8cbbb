package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Tests properties whose names are misspelt or misplaced. */
class MisspeltPropertiesTest {
  private static BalsaProperties properties(Map<String, Object> values) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("test", values));
    return new BalsaProperties(environment);
  }

  private static void readClient(Map<String, Object> values) {
    BalsaProperties properties = properties(values);
    properties.refuseNearMisses();
    assertThat(properties.client()).isNotNull();
  }

  @ParameterizedTest
  @CsvSource({
    "balsa.clients.endpoints, balsa.client.endpoints",
    "balsa.cilent.endpoints, balsa.client.endpoints",
    "balsa.endpoints, balsa.client.endpoints",
    "balsa.endpoint, balsa.client.endpoints",
    "balsa.seeds, balsa.client.seeds",
    "balsa.locks.ttl, balsa.lock.ttl",
    "balsa.helth.timeout, balsa.health.timeout",
    "balsa.jobs.max-concurrant-runs, balsa.jobs.max-concurrent-runs"
  })
  void aNearMissIsRefusedUnlessTheRealPropertyIsSet(String typed, String meant) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> readClient(Map.of(typed, "a")))
        .withMessage(typed + ": unknown property, did you mean " + meant + "?");
    assertThatNoException().isThrownBy(() -> readClient(Map.of(typed, "a", meant, "a")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"balsa.url", "balsa.l", "balsa.jobs.invoices.cron", "balsa.cache.ttl"})
  void anApplicationKeepsItsOwnProperties(String name) {
    assertThatNoException().isThrownBy(() -> readClient(Map.of(name, "a")));
  }

  @Test
  void aNearMissFailsTheStart() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
        .withPropertyValues("balsa.autoconfigure=temporary", "balsa.job.max-concurrent-runs=1")
        .run(context -> assertThat(context).getFailure().hasMessageContaining("did you mean"));
  }
}
