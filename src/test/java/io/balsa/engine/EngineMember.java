package io.balsa.engine;

import io.balsa.data.Bytes;
import io.balsa.data.LeaderPriority;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.engine.consensus.RaftLoopOptions;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.SnapshotCopy;
import io.balsa.engine.disk.ValueKeeper;
import io.balsa.engine.machine.Host;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.replica.Replica;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Leadership;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;

/** The engine of one member over a simulated disk, one step at a time. */
final class EngineMember implements Outbox, Host {
  static final Path DIRECTORY = Path.of("/balsa");
  static final int PART_BYTES = 100_000;
  private static final int ELECTION_TICKS = 10;

  /** The parts of a member, each with its own queue of inputs. */
  enum Part {
    RAFT,
    DISK,
    VALUES,
    REPLICA,
    PEERS
  }

  final long id;
  private final MemberInfo self;
  final SimulatedFileSystem files;
  private final EngineCluster cluster;
  private final List<MemberInfo> founders;
  private final Map<Part, Deque<Object>> queues = new LinkedHashMap<>();
  RaftLoop raft;
  DiskWriter disk;
  ValueKeeper keeper;
  Replica replica;
  MemberStore store;
  boolean alive;
  boolean removed;
  boolean dismissed;
  Part stalled; // Takes no inputs; null for none.
  boolean hangs; // The application's code is begun, and never returns.
  final List<MachineRun> hanging = new ArrayList<>();
  long clockAheadMillis;
  long valueReads;
  BiConsumer<Part, Object> observer = (part, input) -> {}; // Sees each input that is taken.
  RaftView view;
  PeerInput.Members told;
  SnapshotIo snapshotAnswer; // The last one for the transport.

  EngineMember(
      EngineCluster cluster,
      MemberInfo self,
      SimulatedFileSystem files,
      List<MemberInfo> founders) {
    this.cluster = cluster;
    this.self = self;
    this.id = self.id();
    this.files = files;
    this.founders = founders;
    for (Part part : Part.values()) {
      queues.put(part, new ArrayDeque<>());
    }
  }

  void start() throws StorageException {

    store =
        MemberStore.open(
            DataDir.open(files, DIRECTORY),
            new Identity(EngineCluster.CLUSTER, id, self.name()),
            cluster.walOptions,
            System::nanoTime);
    Recovery recovery =
        (Recovery.isBlank(store) && !founders.isEmpty()
                ? Recovery.found(store, founders, cluster.valueOptions)
                : Recovery.of(store, cluster.valueOptions))
            .withLeaseTimes(store, "one clock", cluster.nowNanos());
    Random random = new Random(cluster.random.nextLong());
    long number = recovery.firstNumber(id, cluster.nowMillis(), random);
    disk = new DiskWriter(store, this);
    keeper = new ValueKeeper(store, this);
    raft =
        new RaftLoop(
            new RaftLoopOptions(
                    id,
                    ELECTION_TICKS,
                    10,
                    2 << 20,
                    cluster.catchUpEntries,
                    cluster.catchUpBytes,
                    true)
                .withLeaderPriority(cluster.priorities.getOrDefault(id, LeaderPriority.DEFAULT)),
            recovery.recovered(),
            recovery.replayed(),
            random,
            this);
    replica =
        new Replica(cluster.options(self), recovery, number, random, this, cluster.nowNanos());
    alive = true;
    raft.flush();
    replica.flush();
  }

  /** The process is gone, and what it had not synced survives by chance. */
  void crash(double survival) {
    alive = false;
    queues.values().forEach(Deque::clear);
    files.killProcess();
    files.restart(survival);
  }

  boolean isIdle(Part part) {
    return queues.get(part).isEmpty() || part == stalled;
  }

  void step(Part part) throws StorageException {
    Object input = queues.get(part).remove();
    observer.accept(part, input);
    switch (part) {
      case RAFT -> {
        raft.handle((RaftInput) input);
        raft.flush();
      }
      case DISK -> disk.handle((DiskInput) input);
      case VALUES -> keeper.handle((ValueInput) input);
      case REPLICA -> {
        replica.handle((ReplicaInput) input, cluster.nowNanos());
        flushReplica();
      }
      case PEERS -> {
        if (input instanceof PeerInput.Send send) {
          send.messages().forEach(message -> cluster.send(this, message));
        } else if (input instanceof PeerInput.Borrow borrow) {
          cluster.borrow(this, borrow);
        } else if (input instanceof PeerInput.Lent lent) {
          cluster.lent(lent);
        } else if (!(input instanceof PeerInput.Pulse)) {
          told = (PeerInput.Members) input;
        }
      }
    }
  }

  void flushReplica() {
    replica.flush();
    while (runMachines() || replica.hasMoreWork()) {
      replica.flush();
    }
  }

  /** Returns whether any code has run. */
  private boolean runMachines() {
    boolean hasRun = false;
    for (MachineRun first = replica.takeRun(); first != null; first = replica.takeRun()) {
      if (hangs) {
        hanging.add(first);
        continue;
      }
      hasRun = true;
      for (MachineRun run = first; run != null; run = replica.nextRun(run)) {
        run.execute(this);
      }
    }
    return hasRun;
  }

  @Override
  public Object lock() {
    return replica;
  }

  @Override
  public long nanos() {
    return cluster.nowNanos();
  }

  /**
   * Lets this member's value keeper and replica work until it is served, unless they are stalled.
   */
  @Override
  public void awaitValues(MachineRun run) {
    replica.flush();
    try {
      while (run.isLoading() && !(isIdle(Part.VALUES) && isIdle(Part.REPLICA))) {
        if (isIdle(Part.VALUES)) {
          replica.handle((ReplicaInput) queues.get(Part.REPLICA).remove(), cluster.nowNanos());
          replica.flush();
        } else {
          step(Part.VALUES);
        }
      }
    } catch (StorageException e) {
      throw new AssertionError(e);
    }
  }

  /** A message has arrived from the network. */
  void deliver(Message message, EngineMember sender) throws StorageException {
    if (message instanceof Message.InstallSnapshot install) {
      boolean delivered = false;
      try {
        delivered = copySnapshot(install, sender);
      } finally {
        sender.toRaft(new RaftInput.SnapshotSent(id, delivered));
      }
      if (!delivered) {
        return;
      }
    }
    toRaft(new RaftInput.FromPeer(List.of(message)));
  }

  private boolean copySnapshot(Message.InstallSnapshot install, EngineMember sender)
      throws StorageException {
    Bytes content;
    try {
      content = SnapshotCopy.content(sender.store, install.snapshot());
    } catch (StorageException e) {
      return false;
    }
    int at = 0;
    while (at < content.length()
        && receive(sender.id, install.snapshot(), content, at)
            instanceof SnapshotIo.Written written) {
      at = (int) written.nextOffset();
    }
    return at == content.length();
  }

  /** Gives the disk writer one part of a snapshot, as the transport does. */
  SnapshotIo receive(long sender, Snapshot snapshot, Bytes content, int at)
      throws StorageException {
    int length = Math.min(PART_BYTES, content.length() - at);
    boolean end = at + length == content.length();
    disk.handle(new DiskInput.Import(0, sender, snapshot, at, content.slice(at, length), end));
    return snapshotAnswer;
  }

  @Override
  public void toRaft(RaftInput input) {
    queues.get(Part.RAFT).add(input);
  }

  @Override
  public void toDisk(DiskInput input) {
    queues.get(Part.DISK).add(input);
  }

  @Override
  public void toValues(ValueInput input) {
    valueReads += input instanceof ValueInput.Read ? 1 : 0;
    queues.get(Part.VALUES).add(input);
  }

  @Override
  public void toPeers(PeerInput input) {
    if (input instanceof PeerInput.SnapshotAnswer io) {
      snapshotAnswer = io.answer();
    } else {
      queues.get(Part.PEERS).add(input);
    }
  }

  @Override
  public void toReplica(ReplicaInput input) {
    if (input instanceof ReplicaInput.RaftChanged changed) {
      view = changed.view();
    }
    queues.get(Part.REPLICA).add(input);
  }

  @Override
  public void toClient(String address, Answers answers) {
    cluster.answered(address, answers);
  }

  @Override
  public void leadership(Leadership seen) {}

  @Override
  public void dismissed() {
    dismissed = true;
  }

  @Override
  public void removed() {
    removed = true;
  }
}
