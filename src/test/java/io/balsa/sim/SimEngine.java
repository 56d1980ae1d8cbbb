package io.balsa.sim;

import io.balsa.engine.DiskInput;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.ValueInput;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.engine.consensus.RaftLoopOptions;
import io.balsa.engine.consensus.TickSchedule;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.ValueKeeper;
import io.balsa.engine.membership.probe.ClusterDescription;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.replica.Replica;
import io.balsa.engine.replica.snapshot.AdvertisedUrls;
import io.balsa.engine.replica.snapshot.MemberStart;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Leadership;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.WatchEvent;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.Message;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.StorageException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.helpers.NOPLogger;

/**
 * Runs the production engine inside a {@link SimProcess}. The engine's parts take turns processing
 * their input queues, as the verticles do in a real member.
 */
final class SimEngine implements Outbox {
  private static final String CLIENT = "client";

  final Identity identity;
  final MemberStore store;
  final SimStreams streams;

  private final SimProcess process;
  private final HostWorld world;
  private final MemberStart start;
  private final DiskWriter disk;
  private final ValueKeeper keeper;
  private final Lane raftLane = new Lane(100);
  private final Lane replicaLane = new Lane(100);
  private final DiskLane diskLane = new DiskLane(3_000);
  private final DiskLane valueLane = new DiskLane(1_000);
  private final Lane peerLane = new Lane(100);
  private final Map<Long, Consumer<Reply>> calls = new HashMap<>();
  private final List<Consumer<WatchEvent>> watches = new ArrayList<>();
  private long callCount;
  private RaftLoop raft; // Null until the members are known.
  private Replica replica;
  private TickSchedule ticks;

  /** The inputs of one part, in order. */
  private class Lane {
    private final Deque<SimProcess.Action> inputs = new ArrayDeque<>();
    private final int microsMax;

    Lane(int microsMax) {
      this.microsMax = microsMax;
    }

    void add(SimProcess.Action input) {
      inputs.add(input);
      if (inputs.size() == 1) {
        plan();
      }
    }

    /** How much longer the next input has to wait; 0 for not at all. */
    long blockedNanos(SimProcess.Action next) {
      return 0;
    }

    private void plan() {
      process.later(world.random.nextInt(microsMax * world.slowness) * Timeline.MICROS, this::take);
    }

    private void take() throws StorageException {
      long nanos = blockedNanos(inputs.element());
      if (nanos > 0) {
        process.later(nanos, this::take);
        return;
      }
      inputs.element().run();
      inputs.remove();
      if (!inputs.isEmpty()) {
        plan();
      }
    }
  }

  /** An input that syncs a file. */
  private interface Sync extends SimProcess.Action {}

  /** A part that waits for the disk. */
  private final class DiskLane extends Lane {
    private SimProcess.Action delayed; // The last input that a slow disk has delayed.

    DiskLane(int microsMax) {
      super(microsMax);
    }

    void add(boolean syncs, SimProcess.Action input) {
      add(syncs ? (Sync) input::run : input);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // It asks for the same object.
    long blockedNanos(SimProcess.Action next) {
      DiskTrouble trouble = process.host.diskTrouble;
      if (trouble.isHung()) {
        return SimMember.TICK_NANOS;
      }
      boolean isNewSync = next instanceof Sync && next != delayed;
      delayed = next;
      return isNewSync ? trouble.syncNanos() : 0;
    }
  }

  SimEngine(SimProcess process, MemberStore store, MemberStart start) {
    this.process = process;
    this.world = process.host.world;
    this.identity = store.identity();
    this.store = store;
    this.start = start;
    this.disk = new DiskWriter(store, this);
    this.keeper = new ValueKeeper(store, this);
    this.streams = new SimStreams(process, this, start);
  }

  /** Returns the client URL that the member with this peer URL advertises. */
  static String clientUrl(String peerUrl) {
    return peerUrl + "9";
  }

  boolean isRunning() {
    return raft != null && process.isAlive();
  }

  /** Returns whether the engine has a state, which stays readable after its process has ended. */
  boolean hasBegun() {
    return replica != null;
  }

  boolean isOnlyVoter() {
    return raft().isLeader()
        && !raft().status().configuration().isJoint()
        && raft().status().configuration().voters().equals(List.of(identity.memberId()));
  }

  RawNode raft() {
    return EngineInsight.node(raft);
  }

  EngineInsight.State state() {
    return EngineInsight.state(replica);
  }

  Reply.MemberStatus status() {
    return EngineInsight.status(replica);
  }

  void introduce(ClusterDescription cluster) {
    streams.members(cluster.toMemberList());
    begin();
  }

  void begin() {
    long id = identity.memberId();
    Recovery recovery = start.recovery();
    MemberInfo self =
        new MemberInfo(
            id, identity.name(), process.settings.peerUrls(), List.of(clientUrl(process.url)));
    ReplicaOptions options =
        ReplicaOptions.of(identity.clusterId(), self)
            .configured(
                1 << 30,
                1 << 26,
                128,
                world.snapshotEntries,
                1 << 26,
                1_000,
                ReplicaOptions.AutoCompaction.NONE)
            .withPeerUrlsChanged(
                AdvertisedUrls.haveChanged(store.directory(), recovery, id, self.peerUrls()));
    options.release = process.release;
    options.service = start.service();
    options.machines = process.host.machines;
    world.configure(process, options);
    raft =
        new RaftLoop(
            new RaftLoopOptions(id, SimMember.ELECTION_TICKS, 10, 1 << 20, 20, 2_000, true),
            recovery.recovered(),
            recovery.replayed(),
            world.random,
            this,
            NOPLogger.NOP_LOGGER);
    long number = recovery.firstNumber(id, world.wallMillis(), world.random);
    replica = new Replica(options, recovery, number, world.random, this, world.timeline.now());
    ticks = new TickSchedule(SimMember.TICK_NANOS, world.timeline.now());
    look();
    tick();
  }

  private void look() {
    toReplica(
        new ReplicaInput.Looked(
            new Reply.Surroundings(
                world.wallMillis(),
                0,
                0,
                "",
                process.url,
                List.of(),
                streams.links(),
                streams.gate.foreign(world.timeline.now()),
                "")));
    process.later(Timeline.SECONDS, this::look);
  }

  /** Hands over leadership as the last step of a stop, as {@code RaftVerticle} does. */
  void handOver(Runnable done) {
    toReplica(new ReplicaInput.Stop());
    toRaft(new RaftInput.Stopping());
    toRaft(new RaftInput.TransferLeader(Message.NOBODY));
    raftLane.add(() -> awaitHandOver(done));
  }

  private void awaitHandOver(Runnable done) {
    if (raft.isHandingOver()) {
      process.later(10 * Timeline.MILLIS, () -> awaitHandOver(done));
    } else {
      peerLane.add(done::run);
    }
  }

  private void tick() {
    ticks.pause(world.timeline.now()).ifPresent(this::toRaft);
    ticks.take(world.timeline.now());
    toRaft(new RaftInput.Tick());
    if (world.timeline.now() >= replica.nextTickNanos(0)) {
      toReplica(new ReplicaInput.Tick());
    }
    if (disk.wantsPreparation()) {
      toDisk(disk.prepare());
    }
    peerLane.add(streams::dial);
    process.later(SimMember.TICK_NANOS, this::tick);
  }

  /** Sends a request to the replica. There is no reply if the process ends first. */
  void call(Request request, long timeoutMillis, Consumer<Reply> answer) {
    calls.put(++callCount, answer);
    toReplica(new ReplicaInput.Calls(CLIENT, List.of(new Call(callCount, timeoutMillis, request))));
  }

  /** Sends a request that has no reply. */
  void tell(Request request) {
    toReplica(new ReplicaInput.Calls(CLIENT, List.of(new Call(++callCount, 1_000, request))));
  }

  /** Returns the number under which to open a watch with this reader. */
  long addWatch(Consumer<WatchEvent> reader) {
    watches.add(reader);
    return watches.size();
  }

  /** Runs an action after all disk work that is already queued. */
  void afterDisk(SimProcess.Action action) {
    diskLane.add(action);
  }

  /** Does something in order with the other inputs of the transport. */
  void inPeerLane(SimProcess.Action action) {
    peerLane.add(action);
  }

  @Override
  public void toRaft(RaftInput input) {
    if (raft == null) {
      return;
    }
    raftLane.add(
        () -> {
          raft.handle(world.toRaft(process, input));
          raft.flush();
          if (raft.isHolding()) {
            toRaft(new RaftInput.HoldEnded());
          }
        });
  }

  @Override
  public void toReplica(ReplicaInput input) {
    if (input instanceof ReplicaInput.Committed committed) {
      committed.batch().entries().forEach(entry -> world.histories.committed(process, entry));
    }
    replicaLane.add(
        () -> {
          replica.handle(input, world.timeline.now());
          flushReplica();
        });
  }

  private void flushReplica() {
    replica.flush();
    world.applied(process);
    if (replica.hasMoreWork()) {
      replicaLane.add(this::flushReplica);
    }
  }

  @Override
  public void toDisk(DiskInput input) {
    diskLane.add(input instanceof DiskInput.Append, () -> world.flaw.disk(input, disk));
  }

  @Override
  public void toValues(ValueInput input) {
    valueLane.add(input instanceof ValueInput.Force, () -> keeper.handle(input));
  }

  @Override
  public void toPeers(PeerInput input) {
    peerLane.add(() -> streams.handle(input));
  }

  @Override
  public void toClient(String address, Answers answers) {
    for (Answers.Answer answer : answers.answers()) {
      Consumer<Reply> caller = calls.remove(answer.number());
      world.timeline.after(world.latency(), () -> caller.accept(answer.reply()));
    }
    answers.events().forEach(event -> watches.get((int) event.watch() - 1).accept(event));
  }

  @Override
  public void leadership(Leadership leadership) {}

  @Override
  public void removed() {
    peerLane.add(process::removed); // After its last messages.
  }

  @Override
  public void dismissed() {
    process.later(0, process::dismissed);
  }

  @Override
  public String toString() {
    return "cluster %x, %s, not ready: %s"
        .formatted(identity.clusterId(), raft().status(), status().ready());
  }
}
