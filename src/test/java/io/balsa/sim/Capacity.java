package io.balsa.sim;

import io.balsa.sim.BulkLoad.Bottleneck;

/**
 * The speed of a simulated cluster's peer links and disks.
 *
 * @param bytesPerSecond the rate of the bottleneck; the other resource has no limit
 * @param syncMillis how long each fsync takes, in addition to the time for its bytes
 */
record Capacity(Bottleneck bottleneck, long bytesPerSecond, long roundTripMillis, long syncMillis) {
  void applyTo(Simulation world) {
    world.network.distanceNanos = roundTripMillis * Timeline.MILLIS / 2;
    world.network.bytesPerSecond = bottleneck == Bottleneck.LINKS ? bytesPerSecond : 0;
    for (SimMember member : world.members()) {
      member.diskBytesPerSecond = bottleneck == Bottleneck.DISKS ? bytesPerSecond : 0;
      member.syncNanos = syncMillis * Timeline.MILLIS;
      member.isPrompt = true;
    }
  }
}
