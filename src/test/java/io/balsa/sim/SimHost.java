package io.balsa.sim;

import java.util.List;

/** A machine with a supervisor, which starts its process again whenever it has ended. */
final class SimHost {
  final String name;
  final MembershipWorld world;
  String url;
  SimDisk disk;

  /** The highest cluster version of its release. */
  int release;

  /** Its {@code initial-cluster-state}. */
  boolean isNew;

  /** Whether its list of founders is the cluster's first one, and not that of all hosts. */
  boolean listsFounders;

  /** That its list of founders has by mistake. */
  List<SimHost> moreFounders = List.of();

  /** Null while none runs. */
  SimProcess process;

  /** Why its last process refused to go on, until a person has seen to it; else null. */
  String refusal;

  private boolean isWanted;
  private long starts;

  SimHost(MembershipWorld world, String name, String url, int release) {
    this.world = world;
    this.name = name;
    this.url = url;
    this.release = release;
    this.disk = world.emptyDisk();
  }

  boolean isWanted() {
    return isWanted;
  }

  /** The engine of its process; null unless one runs. */
  SimEngine engine() {
    return process == null ? null : process.engine;
  }

  /**
   * Ends its process, and starts the next one after a while.
   *
   * @param openNanos how long that one has its port, but does not answer
   */
  void restart(long downNanos, long openNanos) {
    stop();
    isWanted = true;
    long wanted = starts;
    world.timeline.after(
        downNanos,
        () -> {
          if (starts == wanted) {
            process = new SimProcess(this);
            process.start(openNanos);
          }
        });
  }

  /** The same with ordinary times. */
  void restart() {
    restart(world.millis(3_000), world.millis(300));
  }

  /** Ends its process, and starts none. */
  void stop() {
    isWanted = false;
    starts++;
    if (process != null) {
      process.kill();
      process = null;
    }
  }

  /** Replaces its disk while no process runs. */
  void replaceDisk(SimDisk other) {
    stop();
    disk = other;
    refusal = null;
  }

  /** Its process has ended by itself. */
  void ended(String reason) {
    refusal = reason;
    restart();
  }

  @Override
  public String toString() {
    return "%s at %s: %s%s"
        .formatted(
            name,
            url,
            process != null ? process : isWanted ? "down" : "retired",
            refusal == null ? "" : ", last refusal: " + refusal);
  }
}
