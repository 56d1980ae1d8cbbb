package io.balsa.gauges;

import java.util.Map;

/** Identifies and describes one gauge. */
public record GaugeDefinition(String name, String description, Map<String, String> tags) {
  /** Creates a definition with an immutable copy of the tags. */
  public GaugeDefinition {
    tags = Map.copyOf(tags);
  }

  GaugeDefinition(String name, String description) {
    this(name, description, Map.of());
  }
}
