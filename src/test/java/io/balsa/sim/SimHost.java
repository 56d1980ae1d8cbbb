package io.balsa.sim;

import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.membership.ManagedSettings;
import java.util.List;
import java.util.Optional;

/** A machine with a supervisor, which starts its process again whenever it has ended. */
final class SimHost {
  final String name;
  final HostWorld world;
  final DiskTrouble diskTrouble;
  String url;
  SimDisk disk;

  /** Whether DNS lists it; only in managed mode. */
  boolean isSeed = true;

  /** Its {@code initial-advertise-peer-urls}, if that is not its address; only in managed mode. */
  Optional<String> advertised = Optional.empty();

  /** Whether that leads to it too, as a host name does. */
  boolean answersAsAdvertised;

  /** The highest cluster version of its release. */
  int release;

  /** Its {@code initial-cluster-state}. */
  boolean isNew;

  /** Whether its list of founders is the cluster's first one, and not that of all hosts. */
  boolean listsFounders;

  /** That its list of founders has by mistake. */
  List<SimHost> moreFounders = List.of();

  /** Its settings with {@code membership=managed}; empty in manual mode. */
  Optional<ManagedSettings> managed = Optional.empty();

  /** Its cluster secret, from its next start on. */
  String secret = "";

  MachineCode machines = MachineCode.NONE;

  /** Null while none runs. */
  SimProcess process;

  /** Why its last process refused to go on, until a person has seen to it; else null. */
  String refusal;

  private boolean isWanted;
  private long starts;

  SimHost(HostWorld world, String name, String url, int release) {
    this.world = world;
    this.name = name;
    this.url = url;
    this.release = release;
    this.disk = world.emptyDisk();
    this.diskTrouble = new DiskTrouble(this);
  }

  boolean isWanted() {
    return isWanted;
  }

  /** What its readiness probe finds. */
  boolean isReady() {
    return engine() != null
        && engine().isRunning()
        && !process.isPaused()
        && engine().status().ready().isEmpty();
  }

  /** The member that it runs as; 0 for none. */
  long memberId() {
    return engine() == null ? 0 : engine().identity.memberId();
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
            start(openNanos);
          }
        });
  }

  private void start(long openNanos) {
    if (managed.isPresent()) {
      new ManagedInstance(this, openNanos).cycle.start();
    } else {
      process = new SimProcess(this);
      process.start(openNanos);
    }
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

  /** Lets its process announce its stop and exit, and starts none. */
  void shutDown() {
    isWanted = false;
    starts++;
    if (process != null) {
      process.shutDown(this::stop);
    }
  }

  /** Lets its process announce its stop and exit, and starts the next one after a while. */
  void restartInOrder(long downNanos) {
    Runnable next = () -> restart(downNanos, world.millis(300));
    if (process == null) {
      next.run();
    } else {
      process.shutDown(next);
    }
  }

  /** Its process has ended one run of the engine, and may begin the next. */
  void goOnWith(SimProcess next) {
    process.kill();
    process = next;
  }

  /** Replaces its disk while no process runs. */
  void replaceDisk(SimDisk other) {
    stop();
    disk = other;
    refusal = null;
  }

  /** Its process has ended by itself; {@code reason} is null unless a person must see to it. */
  void ended(String reason) {
    refusal = reason;
    if (isWanted) {
      restart();
    } else {
      stop();
    }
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
