package io.balsa.spring;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Masks the cluster secret and Balsa's passwords in Spring Boot Actuator's endpoints, even if
 * Actuator is configured to show property values.
 */
@AutoConfiguration
@ConditionalOnProperty(BalsaProperties.SWITCH)
@ConditionalOnClass(SanitizingFunction.class)
final class SecretsAutoConfiguration {
  // Applied to only the letters of a property name, so that all spellings and list items match.
  private static final Pattern CONFIDENTIAL = Pattern.compile("balsa.*(clustersecret|password)");

  /**
   * Also hides other properties that contain a secret: the variable behind a placeholder, the
   * command line, or {@code SPRING_APPLICATION_JSON}.
   */
  @Bean
  SanitizingFunction balsaSanitizingFunction(Environment environment) {
    List<String> secrets =
        Stream.of(
                new PropertyGroup(environment, "balsa.member", BalsaProperties.MEMBER_NAMES),
                new PropertyGroup(environment, "balsa.client", BalsaProperties.CLIENT_NAMES))
            .flatMap(group -> group.get("cluster-secret", Function.identity()).stream())
            .flatMap(list -> Stream.of(list.split("[,\\r\\n]")))
            .map(secret -> secret.replaceAll("^[\\s\"']+|[\\s\"']+$", ""))
            .filter(secret -> !secret.isEmpty())
            .toList();
    return data ->
        isConfidential(data.getKey())
                || secrets.stream().anyMatch(String.valueOf(data.getValue())::contains)
            ? data.withSanitizedValue()
            : data;
  }

  private static boolean isConfidential(String name) {
    return CONFIDENTIAL.matcher(name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "")).matches();
  }
}
