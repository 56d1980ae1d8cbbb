package io.balsa.spring;

import static io.balsa.spring.BalsaProperties.SWITCH;

import io.balsa.jdk.BalsaMember;
import io.balsa.spring.BalsaProperties.Role;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/**
 * Checks that {@code balsa.autoconfigure} has the same value at run time as it had in Spring's
 * ahead-of-time (AOT) build.
 *
 * <p>That property selects whether Spring creates a Balsa member, a client or neither. An AOT build
 * freezes the set of beans, so a later change would be silently ignored. A harmful difference fails
 * the start, for example if a member would start where a client is configured. A harmless one only
 * logs a warning.
 *
 * <p>The check runs before any bean is created. It is an initializer rather than a bean, because a
 * build without the property contains none of Balsa's beans.
 */
final class AotSwitchCheck
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    if (AotDetector.useGeneratedArtifacts() && !BalsaAutoConfiguration.isTrainingRun()) {
      context.addBeanFactoryPostProcessor(beans -> check(beans, context.getEnvironment()));
    }
  }

  private static void check(ConfigurableListableBeanFactory beans, Environment environment) {
    String value = environment.getProperty(SWITCH);
    boolean isOn = value != null && !value.equalsIgnoreCase("false");
    boolean wantsMember = Role.MEMBER.isNamed(value) || Role.TEMPORARY.isNamed(value);
    if (isAutoConfigured(beans, BalsaAutoConfiguration.MEMBER)) {
      if (!wantsMember) {
        throw refused(value, "with member or temporary, so this instance would start a member");
      }
    } else if (isAutoConfigured(beans, BalsaAutoConfiguration.STORE)) {
      if (wantsMember && !new BalsaProperties(environment).hasEndpoints()) {
        throw refused(value, "with client, so this instance would start no member");
      } else if (!Role.CLIENT.isNamed(value)) {
        warn(value, "with client");
      }
    } else if (hasAutoConfiguration(beans)) { // The application defines its own store.
      if (!isOn) {
        warn(value, "with Balsa's auto-configuration");
      }
    } else if (isOn && AutoConfigurationPackages.has(beans)) { // Skips a library's own context.
      if (new BalsaProperties(environment).isManaged()
          && beans.getBeanNamesForType(BalsaMember.class, true, false).length > 0) {
        throw refused(
            value,
            "without Balsa's auto-configuration, so readiness would not wait for the managed member");
      }
      warn(value, "without Balsa's auto-configuration");
    }
  }

  /** Checks which class defines the bean, because an application's bean may have the same name. */
  private static boolean isAutoConfigured(ConfigurableListableBeanFactory beans, String name) {
    if (beans.containsBeanDefinition(name)
        && beans.getBeanDefinition(name) instanceof RootBeanDefinition definition) {
      Method factory = definition.getResolvedFactoryMethod();
      return factory != null && factory.getDeclaringClass() == BalsaAutoConfiguration.class;
    }
    return false;
  }

  private static boolean hasAutoConfiguration(ConfigurableListableBeanFactory beans) {
    return Stream.of(BalsaAutoConfiguration.class, ManagedAutoConfiguration.class)
        .anyMatch(type -> beans.containsBeanDefinition(type.getName()));
  }

  private static IllegalStateException refused(String value, String build) {
    return new IllegalStateException(SWITCH + ": " + difference(value, build));
  }

  private static void warn(String value, String build) {
    // No static logger: every Spring Boot application loads this class before its logging is set
    // up.
    LoggerFactory.getLogger(AotSwitchCheck.class)
        .warn("ignoring {}: {}", SWITCH, difference(value, build));
  }

  private static String difference(String value, String build) {
    String found = value == null ? "not set" : "found '" + value + "'";
    return found + ", but AOT processing ran " + build + "; build and run with the same value";
  }
}
