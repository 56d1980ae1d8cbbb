package io.balsa.config;

import io.balsa.data.Endpoint;
import io.balsa.engine.membership.ManagedSettings;
import java.util.List;

/**
 * The configuration of {@code membership=managed}.
 *
 * @param seeds peer URLs, whose host names may each stand for many instances; empty with Hazelcast,
 *     and for an instance that is alone
 */
public record ManagedConfig(ManagedSettings settings, List<Endpoint> seeds) {
  public ManagedConfig {
    seeds = List.copyOf(seeds);
  }
}
