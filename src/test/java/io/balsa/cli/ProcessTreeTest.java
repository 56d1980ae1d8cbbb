package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.Settings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Tests the marker. The suite lock-run tests which processes belong to a command. */
@EnabledOnOs(OS.LINUX)
class ProcessTreeTest {
  private static boolean hasBalsaProperties(Map<String, String> variables) {
    var source = new SystemEnvironmentPropertySource("systemEnvironment", Map.copyOf(variables));
    return new Binder(ConfigurationPropertySources.from(source))
        .bind("balsa", Bindable.mapOf(String.class, Object.class))
        .isBound();
  }

  @Test
  void neitherSpringNorAServerTakesTheMarkerForASetting() throws Exception {
    ProcessBuilder builder = new ProcessBuilder("true");
    builder.environment().clear();

    new ProcessTree(builder).child().waitFor();

    Map<String, String> marker = builder.environment();
    assertThat(marker).hasSize(1);
    assertThat(Settings.of(Map.of(), marker).unknownVariables()).isEmpty();
    assertThat(hasBalsaProperties(marker)).isFalse();
    assertThat(hasBalsaProperties(Map.of("BALSA_LOCK_TTL", "5s"))).isTrue();
  }
}
