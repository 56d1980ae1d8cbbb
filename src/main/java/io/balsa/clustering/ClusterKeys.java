package io.balsa.clustering;

import io.balsa.data.Text;

/**
 * Where a Vert.x cluster keeps its state, under {@code balsa/vertx/CLUSTER/}:
 *
 * <ul>
 *   <li>{@code live/consumers/NODE/GROUP}: addresses of consumers, see {@link ConsumerGroups}
 *   <li>{@code live/marks/NODE}: the number of the node's last write, see {@link LeasedKeys}
 *   <li>{@code live/nodes/NODE}: host, port and metadata of the node's event bus, and its member
 *   <li>{@code live/version}: written with each of the above, see {@link ReadBarrier}
 *   <li>{@code maps/NAME/KEY} and {@code sync-maps/NAME/KEY}: see {@link ValueCodec}
 *   <li>{@code ha/notices/NODE} and {@code ha/lock/}: see {@link HaStore} and {@link Failovers}
 *   <li>{@code counters/NAME}
 *   <li>{@code locks/NAME/LEASE-NUMBER}
 * </ul>
 *
 * <p>Every node mirrors {@code live/}. A mirror that reads the range reports {@code version} last,
 * because it sorts last. Nodes of different releases share these keys, so they must not change.
 */
record ClusterKeys(String cluster) {
  private String root() {
    return "balsa/vertx/" + cluster + "/";
  }

  String live() {
    return root() + "live/";
  }

  String consumers() {
    return live() + "consumers/";
  }

  String consumers(String node) {
    return consumers() + node + "/";
  }

  String mark(String node) {
    return live() + "marks/" + node;
  }

  String nodes() {
    return live() + "nodes/";
  }

  String version() {
    return live() + "version";
  }

  String map(String name) {
    return root() + "maps/" + escaped(name) + "/";
  }

  String syncMap(String name) {
    return root() + "sync-maps/" + escaped(name) + "/";
  }

  String haNotice(String node) {
    return root() + "ha/notices/" + node;
  }

  String haLock() {
    return root() + "ha/lock/";
  }

  String counter(String name) {
    return root() + "counters/" + escaped(name);
  }

  String lock(String name) {
    return root() + "locks/" + escaped(name) + "/";
  }

  /** Any text is a name. No name's keys begin with another's, and UTF-8 loses nothing of it. */
  private static String escaped(String name) {
    StringBuilder escaped = new StringBuilder();
    for (int c : name.codePoints().toArray()) {
      if (c == '%' || c == '/') {
        escaped.append(Text.format("%%%02X", c));
      } else if (Character.getType(c) == Character.SURROGATE) {
        escaped.append(Text.format("%%u%04X", c));
      } else {
        escaped.appendCodePoint(c);
      }
    }
    return escaped.toString();
  }
}
