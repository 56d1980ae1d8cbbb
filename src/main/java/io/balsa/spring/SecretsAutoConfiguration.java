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
  private static final Pattern AROUND_SECRET =
      Pattern.compile("[\\[\\]\"'\\uFEFF]|\\s#|(?i)secret\\s*[=:]");
  private static final int SECRET_CHARACTERS_MIN = 32;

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
            .flatMap(SecretsAutoConfiguration::withBareSecrets)
            .toList();
    return data ->
        isConfidential(data.getKey())
                || secrets.stream().anyMatch(String.valueOf(data.getValue())::contains)
            ? data.withSanitizedValue()
            : data;
  }

  /**
   * Returns a list item, and the secrets that remain without brackets, quotes, a comment or a
   * leading {@code SECRET=}. Balsa ignores that syntax, and the variable behind a placeholder lacks
   * it.
   */
  private static Stream<String> withBareSecrets(String item) {
    return Stream.concat(
        Stream.of(item),
        AROUND_SECRET
            .splitAsStream(item)
            .map(String::strip)
            .filter(part -> part.length() >= SECRET_CHARACTERS_MIN));
  }

  private static boolean isConfidential(String name) {
    return CONFIDENTIAL.matcher(name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "")).matches();
  }
}
