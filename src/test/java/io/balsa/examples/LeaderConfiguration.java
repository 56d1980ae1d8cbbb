package io.balsa.examples;

import io.balsa.spring.BalsaLockRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/** Leader election by Spring Integration. */
@Configuration(proxyBeanMethods = false)
public class LeaderConfiguration {
  @Bean
  LockRegistryLeaderInitiator leaderInitiator(BalsaLockRegistry locks) {
    return new LockRegistryLeaderInitiator(locks, new DefaultCandidate(null, "importer"));
  }
}
