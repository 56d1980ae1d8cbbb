package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class HiddenSecretsTest {
  private static final String SECRET = "hush-0123456789-0123456789-0123456789";

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cluster-secret[0]=${FROM_THE_VAULT}",
        "cluster-secret=[${FROM_THE_VAULT}, hush-9876543210-9876543210-9876543210]",
        "cluster-secret=${FROM_THE_VAULT} # see the VAULT",
        "cluster-secret=CLUSTER_SECRET=${FROM_THE_VAULT}"
      })
  void actuatorShowsNoSecretWhereItShowsValues(String property) {
    Map<String, Object> variables =
        Map.of(
            "BALSA_MEMBER_CLUSTERSECRET", "hush, overridden",
            "BALSA_CLUSTER_SECRET", "hush, of a server",
            "BALSA_MEMBER_CLUSTER_SECRET_0", "hush, in a list",
            "BALSA_PEER_KEYSTORE_PASSWORD", "hush",
            "FROM_THE_VAULT", SECRET,
            "JAVA_OPTIONS", "-Dsecret=" + SECRET);
    Contexts.member(directory)
        .withInitializer(
            context ->
                context
                    .getEnvironment()
                    .getPropertySources()
                    .addLast(
                        new SystemEnvironmentPropertySource("test-systemEnvironment", variables)))
        .withPropertyValues("balsa.member." + property)
        .run(
            context -> {
              List<SanitizingFunction> functions =
                  context.getBeanProvider(SanitizingFunction.class).stream().toList();
              EnvironmentEndpoint env =
                  new EnvironmentEndpoint(context.getEnvironment(), functions, Show.ALWAYS);

              assertThat(
                      new ObjectMapper()
                          .writeValueAsString(
                              List.of(
                                  env.environment(null),
                                  env.environmentEntry("balsa.member.cluster-secret"))))
                  .contains("FROM_THE_VAULT", "PT0.2S")
                  .doesNotContain("hush");
              // The endpoint configprops lists only such beans.
              assertThat(ConfigurationPropertiesBean.getAll(context)).isEmpty();
            });
  }

  @Test
  void anUnresolvedPlaceholderDoesNotShowTheRestOfTheList() {
    Contexts.member(directory)
        .withPropertyValues("balsa.member.cluster-secret=" + SECRET + ",${NEXT}")
        .run(
            context ->
                assertThat(context.getStartupFailure())
                    .hasMessageContaining("unresolved placeholder")
                    .hasMessageNotContaining("hush"));
  }
}
