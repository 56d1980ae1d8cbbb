package io.balsa.sim;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.data.Refusal;
import io.balsa.engine.DiskInput;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.Outbox;
import io.balsa.engine.PeerInput;
import io.balsa.engine.RaftInput;
import io.balsa.engine.RaftView;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.ReplicaOptions;
import io.balsa.engine.ValueInput;
import io.balsa.engine.consensus.RaftLoop;
import io.balsa.engine.consensus.RaftLoopOptions;
import io.balsa.engine.disk.DiskWriter;
import io.balsa.engine.disk.ValueKeeper;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.machine.MachineRun;
import io.balsa.engine.machine.Task;
import io.balsa.engine.replica.EngineInsight;
import io.balsa.engine.replica.Replica;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Leadership;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.CorruptValueException;
import io.balsa.raft.RawNode;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Message.StorageAppend;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.Recovered;
import io.balsa.storage.file.DamagedException;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.FileSystem;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.values.ValueRecord;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.slf4j.helpers.NOPLogger;

/**
 * One member: the shipped engine over a simulated disk. Its parts take turns as the verticles do,
 * each with its own queue of inputs; a turn takes what has come and ends with a flush. A process
 * that has ended is started again after a while.
 */
final class SimMember implements Outbox {
  static final Path DIRECTORY = Path.of("/balsa");
  static final Path VALUES = DIRECTORY.resolve("member").resolve("values");
  static final long TICK_NANOS = 100 * Timeline.MILLIS;
  static final int ELECTION_TICKS = 10;
  private static final long PREPARE_NANOS = 250 * Timeline.MILLIS;
  private static final long DIAL_NANOS = 2 * Timeline.SECONDS;
  private static final long SYNC_NANOS = 400 * Timeline.MICROS;
  private static final int ROT_TRIES_MAX = 50;
  private static final long SEGMENT_BYTES = 32 << 10;
  private static final long RESERVE_BYTES = 64 << 10;
  private static final int SPARES = 3;

  /** The parts of a member that take turns. */
  enum Part {
    RAFT,
    DISK,
    VALUES,
    REPLICA,
    PEERS,
    COMMANDS,
    QUERIES
  }

  /** What has become of the process. */
  enum State {
    /** It reads what its disk holds. */
    RECOVERING,
    RUNNING,
    ENDED,
    /** It will not start: its disk is damaged. */
    DAMAGED,
    /** The cluster has removed it. */
    REMOVED
  }

  final MemberInfo self;
  final long id;
  final SimulatedFileSystem files;
  final SimClock clock;
  final Resources resources;
  private final Simulation world;
  private final Timeline timeline;
  private final List<MemberInfo> founders;
  private final Random random;
  private final Random salts;
  private final Map<Part, Deque<Object>> queues = new EnumMap<>(Part.class);
  private final Map<Part, Boolean> planned = new EnumMap<>(Part.class);
  private final Map<Part, Object> timed = new EnumMap<>(Part.class); // The last run of each.

  private State state = State.ENDED;
  private long incarnation;
  private long pausedUntil;
  private boolean hasPower;
  private MemberStore store;
  private DiskWriter disk;
  private ValueKeeper keeper;
  private RaftLoop raft;
  private Replica replica;
  private RaftView view;
  private PeerInput.Members told;
  private final Set<Long> guests = new HashSet<>();
  private boolean hasRunReturned; // Since the replica's last turn.
  private RaftInput.HoldEnded hold; // Identifies the timer that is set; null for none.
  private long storedAt;
  private final Deque<DiskInput.Append> deferred = new ArrayDeque<>(); // See storeLater.
  private List<StorageAppend> storing = List.of(); // As the raft loop knows them.

  /** How long the disk takes for a sync, in nanoseconds, up to twice this. */
  long syncNanos = SYNC_NANOS;

  /** The rate at which the disk writes log entries; 0 for unlimited. */
  long diskBytesPerSecond;

  /** How long each run of a machine's code takes; 0 for times that are drawn at random. */
  long runNanos;

  /** Whether each turn takes all inputs, and neither turns nor syncs have long random delays. */
  boolean isPrompt;

  /** The disk does nothing before this time. */
  long diskStalledUntil;

  /** A process that ends is not started again before this time. */
  long downUntil;

  /** Whether bytes on this disk were changed behind its back. */
  boolean rotten;

  /** Whether calls of the file system were made to fail in this incarnation. */
  boolean diskFaulty;

  SimMember(Simulation world, MemberInfo self, List<MemberInfo> founders, long seed) {
    this.world = world;
    this.timeline = world.timeline;
    this.self = self;
    this.id = self.id();
    this.founders = founders;
    this.resources = world.resources(!founders.isEmpty());
    this.random = new Random(seed);
    this.salts = new Random(~seed);
    this.files = new SimulatedFileSystem(new Random(random.nextLong()));
    this.clock = new SimClock(timeline, (1 + random.nextInt(1_000_000)) * Timeline.SECONDS);
    if (world.machine != null) {
      world.machine.set(clock);
    }
    for (Part part : Part.values()) {
      queues.put(part, new ArrayDeque<>());
    }
  }

  State state() {
    return state;
  }

  boolean isRunning() {
    return state == State.RUNNING;
  }

  /** Whether its machine is there and says that no process listens. */
  boolean refusesConnections() {
    return hasPower && !isRunning();
  }

  /** Counts the starts; what was meant for another one is not delivered. */
  long incarnation() {
    return incarnation;
  }

  RaftView view() {
    return view;
  }

  /** The members as the peer transport was told last. */
  PeerInput.Members told() {
    return told;
  }

  /** Those that have sent something in this incarnation. */
  Set<Long> guests() {
    return guests;
  }

  RawNode node() {
    return EngineInsight.node(raft);
  }

  Replica replica() {
    return replica;
  }

  /** Of its log, in this incarnation. */
  long fsyncs() {
    return store.stats().fsyncs();
  }

  // ---- Life and death

  /** Starts the process; one that cannot start is tried again, or stays down if it is damaged. */
  void start() {
    incarnation++;
    pausedUntil = 0;
    hasPower = true;
    diskFaulty = false;
    queues.values().forEach(Deque::clear);
    planned.clear();
    guests.clear();
    deferred.clear();
    hold = null;
    state = State.RECOVERING;
    try {
      open();
    } catch (DamagedException e) {
      damaged(e);
      return;
    } catch (StorageException e) {
      if (files.hasLostPower()) {
        world.coverage.count(Rare.CRASHED_IN_RECOVERY);
      } else if (!(e instanceof DiskFullException)) {
        mustBeExpected(e);
      }
      end(files.hasLostPower() ? random.nextDouble() : -1);
      return;
    }
    state = State.RUNNING;
    raft.flush();
    flushReplica();
    plan(Part.REPLICA);
    tickRaftLater(incarnation);
    tickReplicaLater(incarnation);
    prepareLater(incarnation);
    dialLater(incarnation);
    judge();
  }

  private void open() throws StorageException {
    FileSystem seen = world.flaw.files(files);
    List<Long> segments = valueSegments();
    store = openStore(seen);
    if (world.origin.backup() != null && Recovery.isBlank(store) && !founders.isEmpty()) {
      world.origin.restore(store, founders);
      store.close();
      store = openStore(seen);
    }
    Recovery recovery =
        (Recovery.isBlank(store) && !founders.isEmpty()
                ? Recovery.found(store, founders, resources.values())
                : Recovery.of(store, resources.values()))
            .withLeaseTimes(store, clock.name(), clock.nanos());
    if (segments.stream().anyMatch(recovery.values().segments()::containsKey)) {
      world.coverage.count(Rare.STARTED_FROM_PLACES);
    }
    if (recovery.replayed().logBytes() > 0) {
      world.coverage.count(Rare.REPLAYED_AT_START);
    }
    Recovered recovered = recovery.recovered();
    world.promises.recovered(this, recovered);
    recovered.report().tornTail().ifPresent(tail -> world.coverage.count(Rare.TORN_TAIL));
    recovered
        .report()
        .quarantined()
        .forEach(
            message -> {
              Violation.unless(rotten, "member %x set a snapshot aside: %s", id, message);
              world.coverage.count(Rare.SNAPSHOT_QUARANTINED);
            });
    Random engineRandom = new Random(random.nextLong());
    disk = new DiskWriter(store, this);
    keeper = new ValueKeeper(store, this);
    raft =
        new RaftLoop(
            new RaftLoopOptions(
                    id,
                    ELECTION_TICKS,
                    10,
                    world.options.messageBytes(),
                    world.options.catchUpEntries(),
                    100 * world.options.catchUpEntries(), // Who lags needs a snapshot soon.
                    true)
                .withLeaderPriority(world.preference.drawAtStart(this)),
            recovered,
            recovery.replayed(),
            engineRandom,
            this,
            NOPLogger.NOP_LOGGER);
    long number = recovery.firstNumber(id, clock.wallMillis(), engineRandom);
    replica = new Replica(options(), recovery, number, engineRandom, this, clock.nanos());
  }

  private MemberStore openStore(FileSystem seen) throws StorageException {
    return MemberStore.open(
        DataDir.open(seen, DIRECTORY),
        new Identity(world.origin.clusterId(), id, self.name()),
        new WalOptions(
            SEGMENT_BYTES, RESERVE_BYTES, SPARES, world.options.tailBytes(), salts::nextLong),
        clock::nanos);
  }

  private ReplicaOptions options() {
    ReplicaOptions options = ReplicaOptions.of(world.origin.clusterId(), self);
    options.release = world.origin.release();
    return options
        .configured(
            world.origin.quotaBytes(),
            world.options.historyBytes(),
            128,
            world.options.snapshotEntries(),
            1 << 26,
            ELECTION_TICKS * TICK_NANOS / Timeline.MILLIS,
            ReplicaOptions.AutoCompaction.NONE)
        .withMachines(world.machine == null ? MachineCode.NONE : world.machine.codeOf(this))
        .withBudget(resources.budget())
        .withApplyEffort(resources.applyEffort())
        .withApplyEntriesMax(world.options.applyEntries())
        .withLeaseCheckpointMillis(world.options.leaseCheckpointMillis());
  }

  /**
   * The process ends at once, and is started again after a while.
   *
   * @param survival below 0: only the process died; otherwise power was lost, and of what was not
   *     synced this share survives
   */
  void end(double survival) {
    if (state == State.DAMAGED || state == State.REMOVED) {
      return;
    }
    state = State.ENDED;
    incarnation++;
    hasPower = survival < 0;
    view = null;
    queues.values().forEach(Deque::clear);
    if (survival < 0) {
      files.killProcess();
      files.failCall(0);
    } else {
      files.restart(survival);
      clock.restart((1 + random.nextInt(1_000_000)) * Timeline.SECONDS);
      if (world.flaw.emptiesDisks() && random.nextInt(5) == 0) {
        files.format();
      }
    }
    timeline.note(0xdead ^ id);
    world.deadlines.ended(this, survival >= 0);
    world.ended(this);
    long wanted = incarnation;
    long downNanos =
        random.nextInt(4) == 0
            ? random.nextInt(20_000) * Timeline.MILLIS
            : random.nextInt(1_000) * Timeline.MILLIS;
    timeline.after(
        Math.max(downNanos, downUntil - timeline.now()),
        () -> {
          if (state == State.ENDED && incarnation == wanted) {
            start();
          }
        });
  }

  private void failed(Exception e) {
    if (files.hasLostPower()) {
      world.coverage.count(Rare.POWER_LOST_IN_CALL);
      end(random.nextDouble());
      return;
    }
    mustBeExpected(e);
    world.coverage.count(Rare.LOG_POISONED);
    end(-1);
  }

  /** It would find the same damage again: another member must take its place. */
  private void damaged(DamagedException e) {
    Violation.unless(rotten, "member %x finds damage that nobody did: %s", id, e.getMessage());
    world.coverage.count(Rare.ROT_FOUND);
    timeline.note(0xda);
    state = State.DAMAGED;
    files.killProcess();
    world.operators.get(0).replace(this);
  }

  private void mustBeExpected(Exception e) {
    if (!diskFaulty && !rotten) {
      throw new Violation("member %x failed by itself: %s".formatted(id, e), e);
    }
  }

  /** Whether it runs, and no fault holds it up. */
  boolean isWell() {
    return isRunning()
        && timeline.now() >= pausedUntil
        && !isDiskStalled()
        && syncNanos == SYNC_NANOS
        && files.freeBytes() > Integer.MAX_VALUE
        && view != null
        && !view.diskFull();
  }

  /** The end of its last pause, which may be in the future. */
  long pausedUntil() {
    return pausedUntil;
  }

  boolean isDiskStalled() {
    return timeline.now() < diskStalledUntil;
  }

  void restoreDiskSpeed() {
    syncNanos = SYNC_NANOS;
  }

  /** A bit on its disk changes behind its back, where something was written. */
  void rot(Random chance) {
    try {
      List<Path> all = files.allFiles();
      for (int tries = 0; tries < ROT_TRIES_MAX; tries++) {
        Path file = all.get(chance.nextInt(all.size()));
        byte[] content = files.content(file);
        int offset = content.length == 0 ? 0 : chance.nextInt(content.length);
        if (content.length > 0 && content[offset] != 0) {
          rotten = true;
          files.flip(file, offset, 1 << chance.nextInt(8));
          return;
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Nothing of this member runs for a while: a pause of its collector, or of its machine. */
  void pause(long nanos) {
    pausedUntil = Math.max(pausedUntil, timeline.now() + nanos);
  }

  @Override
  public void removed() {
    queues.get(Part.PEERS).forEach(input -> peers((PeerInput) input)); // It was sent before.
    state = State.REMOVED;
    incarnation++;
    queues.values().forEach(Deque::clear);
    files.killProcess();
    world.ended(this);
  }

  // ---- Time

  private void tickRaftLater(long of) {
    later(
        clock.really(TICK_NANOS),
        of,
        () -> {
          toRaft(new RaftInput.Tick());
          tickRaftLater(of);
        });
  }

  private void endHoldLater() {
    if (!raft.isHolding()) {
      hold = null;
    } else if (hold == null) {
      RaftInput.HoldEnded end = new RaftInput.HoldEnded();
      hold = end;
      later(
          clock.really(RaftLoop.HOLD_MILLIS * Timeline.MILLIS),
          incarnation,
          () -> {
            if (hold == end) {
              hold = null;
              toRaft(end);
            }
          });
    }
  }

  private void tickReplicaLater(long of) {
    later(
        clock.really(TICK_NANOS),
        of,
        () -> {
          if (world.machine != null
              || world.origin.backup() != null) { // They need the time of day.
            toReplica(
                new ReplicaInput.Looked(
                    new Reply.Surroundings(
                        clock.wallMillis(), 0, 0, "", "", List.of(), List.of(), List.of(), "")));
          }
          if (world.flaw.replicaNanos(this) - replica.nextTickNanos(0) >= 0) {
            toReplica(new ReplicaInput.Tick());
          }
          tickKeeper();
          tickReplicaLater(of);
        });
  }

  private void tickKeeper() {
    try {
      if (keeper.isWaiting()) {
        keeper.tryAgain();
      }
    } catch (StorageException e) {
      failed(e);
    }
  }

  private void dialLater(long of) {
    later(
        DIAL_NANOS,
        of,
        () -> {
          world.network.dial(this);
          dialLater(of);
        });
  }

  private void prepareLater(long of) {
    later(
        clock.really(PREPARE_NANOS),
        of,
        () -> {
          if (disk.wantsPreparation()) {
            DiskInput.Prepared step = disk.prepare();
            if (files.hasLostPower()) {
              failed(null);
              return;
            }
            toDisk(step);
          }
          prepareLater(of);
        });
  }

  /** Does something later in the same incarnation, when the process is not paused. */
  private void later(long nanos, long of, Runnable action) {
    timeline.after(
        nanos,
        () -> {
          if (incarnation != of) {
            return;
          }
          if (timeline.now() < pausedUntil) {
            later(pausedUntil - timeline.now(), of, action);
          } else {
            action.run();
          }
        });
  }

  // ---- Turns

  private void put(Part part, Object input) {
    if (state != State.RUNNING && state != State.RECOVERING) {
      return;
    }
    queues.get(part).add(input);
    plan(part);
  }

  private void plan(Part part) {
    boolean hasInputs = !queues.get(part).isEmpty();
    boolean hasBacklog =
        !hasInputs
            && part == Part.REPLICA
            && isRunning()
            && (hasRunReturned || replica.hasMoreWork());
    if (planned.getOrDefault(part, false) || (!hasInputs && !hasBacklog)) {
      return;
    }
    planned.put(part, true);
    long nanos = (2 + random.nextInt(60)) * Timeline.MICROS;
    if (hasBacklog && runNanos == 0 && !isPrompt) {
      nanos += random.nextInt(10) * Timeline.MILLIS; // Others come in between.
    }
    if (part == Part.DISK || part == Part.VALUES) {
      nanos = diskNanos(queues.get(part).peek());
    } else if (part == Part.COMMANDS || part == Part.QUERIES) {
      nanos += codeNanos(part);
    }
    later(
        nanos,
        incarnation,
        () -> {
          planned.put(part, false);
          turn(part);
          if (isRunning()) {
            plan(part);
          }
        });
  }

  private long codeNanos(Part part) {
    if (runNanos == 0) {
      return random.nextInt(50) == 0 ? random.nextInt(300) * Timeline.MILLIS : 0;
    }
    Object run = queues.get(part).peek();
    return run.equals(timed.put(part, run)) ? 0 : runNanos; // It comes again after a cache miss.
  }

  private long diskNanos(Object input) {
    long nanos = (10 + random.nextInt(40)) * Timeline.MICROS;
    if (input instanceof DiskInput.Append
        || input instanceof DiskInput.WriteSnapshot
        || input instanceof DiskInput.Import
        || input instanceof ValueInput.Force) {
      nanos += isPrompt ? syncNanos : (long) (syncNanos * (0.5 + 1.5 * random.nextDouble()));
    }
    if (diskBytesPerSecond != 0 && input instanceof DiskInput.Append append) {
      long bytes =
          append.batches().stream()
              .flatMap(batch -> batch.entries().stream())
              .mapToLong(entry -> entry.data().length())
              .sum();
      nanos += bytes * Timeline.SECONDS / diskBytesPerSecond;
    }
    return Math.max(nanos, diskStalledUntil - timeline.now());
  }

  private void turn(Part part) {
    Deque<Object> queue = queues.get(part);
    try {
      switch (part) {
        case RAFT -> {
          for (int count = some(queue.size()); count > 0 && isRunning(); count--) {
            world.flaw.raft(this, (RaftInput) queue.remove(), raft);
          }
          raft.flush();
          endHoldLater();
        }
        case REPLICA -> {
          int inputs = some(queue.size());
          for (int count = inputs; count > 0 && isRunning(); count--) {
            world.flaw.replica(this, (ReplicaInput) queue.remove(), replica);
          }
          flushReplica();
          if (world.testsStore) { // The tolerances fit the sizes that its clients write.
            Budgets.check(world, this);
          }
          world.divergence.check(this);
          if (EngineInsight.state(replica).store().isChanging()) {
            world.coverage.count(Rare.TURN_ENDED_WITHIN_ENTRY);
          }
          if (inputs > 0) { // Else it does not know what time it is.
            world.deadlines.check(this, timeline.now());
          }
        }
        case DISK -> {
          if (isDiskStalled()) {
            return; // It began to stall meanwhile.
          }
          DiskInput input = (DiskInput) queue.remove();
          if (input instanceof DiskInput.KeepLeaseTimes times) {
            world.deadlines.noted(this, times);
          }
          world.flaw.disk(this, asStored(input), disk);
        }
        case VALUES -> {
          if (isDiskStalled()) {
            return;
          }
          world.flaw.values(this, (ValueInput) queue.remove(), keeper);
        }
        case PEERS -> peers((PeerInput) queue.remove());
        case COMMANDS, QUERIES -> execute((MachineRun) queue.remove());
      }
    } catch (StorageException e) {
      failed(e);
      return;
    } catch (Violation e) {
      throw e;
    } catch (CorruptValueException e) { // An entry needs it, now and at each start.
      failed(e);
      damaged(new DamagedException(e.getMessage(), "values", 0));
      return;
    } catch (RuntimeException e) {
      if (!rotten && !diskFaulty && !files.hasLostPower()) {
        throw new Violation("member %x stopped itself: %s".formatted(id, e), e);
      }
      failed(e);
      return;
    }
    if (isRunning()) {
      judge();
    }
  }

  private void flushReplica() {
    hasRunReturned = false;
    replica.flush();
    for (MachineRun run = replica.takeRun(); run != null; run = replica.takeRun()) {
      hand(run);
    }
  }

  private void hand(MachineRun run) {
    if (world.testsStore
        && random.nextInt(400) == 0) { // Its thread stands still past the deadline.
      later((5_500 + random.nextInt(5_000)) * Timeline.MILLIS, incarnation, () -> queue(run));
    } else {
      queue(run);
    }
  }

  private void queue(MachineRun run) {
    put(run.task() instanceof Task.Query ? Part.QUERIES : Part.COMMANDS, run);
  }

  /** As a thread for the application's code: it may go on to the next run before a flush. */
  private void execute(MachineRun run) {
    world.flaw.run(this, run);
    world.machine.watchdog.execute(run);
    if (run.isOverdue()) {
      world.coverage.count(Rare.RUN_OVERDUE);
    } else if (run.isLoading()) {
      world.coverage.count(Rare.MACHINE_WAITED_FOR_VALUES);
    } else if (run.outcome() != null) {
      world.machine.oracle.ran(run);
    }
    MachineRun next = random.nextInt(4) > 0 ? replica.nextRun(run) : null;
    if (next != null) {
      hand(next);
    }
    hasRunReturned |= next == null || random.nextBoolean();
    plan(Part.REPLICA);
  }

  /** As a raft loop does that is short of memory, or transfers leadership: it breaks a chain. */
  private boolean isRefusedByChance(RaftInput.Propose propose) {
    if (world.machine == null
        || world.isQuiet()
        || !(Envelope.machineEntry(propose.entries().get(0)) instanceof MachineEntry.Outcome)
        || random.nextInt(30) > 0) {
      return false;
    }
    refuse(propose.entries(), random.nextBoolean() ? Refusal.TOO_MANY_REQUESTS : Refusal.NO_LEADER);
    return true;
  }

  /** Tells the replica that these proposals are in no log. */
  void refuse(List<Entry> proposals, Refusal refusal) {
    List<Long> numbers = new ArrayList<>();
    try {
      for (Entry entry : proposals) {
        numbers.add(Envelope.numberOf(entry));
      }
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
    toReplica(new ReplicaInput.Refused(numbers, refusal.name(), "refused by chance"));
  }

  /** An input as a flaw lets it reach the disk; the raft loop shall not notice. */
  private DiskInput asStored(DiskInput input) {
    if (input instanceof DiskInput.Append append) {
      storing = append.batches();
      List<StorageAppend> changed = new ArrayList<>();
      append.batches().forEach(batch -> changed.add(world.flaw.stored(this, batch)));
      return new DiskInput.Append(changed);
    }
    return input;
  }

  /** Stores what is said to be stored already. */
  void storeLater(DiskInput.Append append) {
    deferred.add(append);
    storedAt = Math.max(storedAt + 1, timeline.now() + random.nextInt(20) * Timeline.MILLIS);
    later(
        storedAt - timeline.now(),
        incarnation,
        () -> {
          try {
            if (deferred.peek() == append) {
              store.append(deferred.remove().batches());
            }
          } catch (DiskFullException e) {
            end(-1); // It cannot say so any more.
          } catch (StorageException e) {
            failed(e);
          }
        });
  }

  /** Stores at once all that {@link #storeLater} has put off. */
  void storeDeferred() throws StorageException {
    while (!deferred.isEmpty()) {
      store.append(deferred.remove().batches());
    }
  }

  /** Forces values when the disk has time for it; the keeper has answered already. */
  void forceLater(ValueInput.Force force) {
    later(
        random.nextInt(2_000) * Timeline.MILLIS,
        incarnation,
        () -> {
          try {
            keeper.handle(force);
          } catch (StorageException e) {
            failed(e);
          }
        });
  }

  /** The segments of values on its disk, in order. */
  List<Long> valueSegments() {
    return files.allFiles().stream()
        .filter(file -> file.startsWith(VALUES))
        .map(file -> Long.parseLong(file.getFileName().toString().replace(".values", ""), 16))
        .toList();
  }

  /** A value as its disk has it, rotten or not. */
  Bytes rawValue(long place, int length) {
    try {
      Path segment = VALUES.resolve("%016x.values".formatted(ValueRecord.segment(place)));
      int from = (int) ValueRecord.offset(place) + ValueRecord.HEADER_BYTES;
      return Bytes.copyOf(files.content(segment), from, length);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Sends messages past everything that they should wait for. */
  void send(List<Message> messages) {
    world.network.send(this, messages);
  }

  /** How many of the inputs that wait are taken in one turn. */
  private int some(int waiting) {
    return waiting > 0 && !isPrompt && random.nextInt(3) == 0
        ? 1 + random.nextInt(waiting)
        : waiting;
  }

  private void peers(PeerInput input) {
    if (input instanceof PeerInput.Send send) {
      world.network.send(this, send.messages());
    } else if (input instanceof PeerInput.Members members) {
      told = members;
    } else if (input instanceof PeerInput.Borrow borrow) {
      world.network.borrow(this, borrow);
    } else if (input instanceof PeerInput.Lent lent) {
      world.network.lent(lent);
    } else if (input instanceof PeerInput.SnapshotAnswer io) {
      world.network.snapshotAnswer(io.answer());
    }
  }

  /** A member that joins asks one of the others who they are. */
  void introduce(PeerInput.Members members) {
    told = members;
  }

  private void judge() {
    world.elections.check(this);
    world.oracle.check(this);
  }

  private void countWaiting() {
    Coverage coverage = world.coverage;
    for (Request request : EngineInsight.waitingRequests(replica)) {
      coverage.count(
          request instanceof Request.Read
              ? Rare.READ_WAITED_FOR_VALUES
              : Rare.BACKUP_WAITED_FOR_VALUES);
    }
    if (EngineInsight.isEntryWaiting(replica)) {
      coverage.count(Rare.ENTRY_WAITED_FOR_VALUES);
    }
    if (EngineInsight.isWatchWaiting(replica)) {
      coverage.count(Rare.WATCH_WAITED_FOR_VALUES);
    }
    if (EngineInsight.isHashWaiting(replica)) {
      coverage.count(Rare.HASH_WAITED_FOR_VALUES);
    }
  }

  // ---- Outbox

  @Override
  public void toRaft(RaftInput input) {
    if (input instanceof RaftInput.Propose propose && isRefusedByChance(propose)) {
      return;
    }
    if (input instanceof RaftInput.Propose propose) {
      world.deadlines.proposed(this, propose.entries());
    }
    if (input instanceof RaftInput.Stored) {
      world.promises.stored(this, storing);
      put(Part.RAFT, new RaftInput.Stored(storing));
      return;
    } else if (input instanceof RaftInput.SnapshotTaken) {
      world.coverage.count(Rare.SNAPSHOT_TAKEN);
    } else if (input instanceof RaftInput.LogRead read && read.entries().size() > 1) {
      world.coverage.count(Rare.CAUGHT_UP_FROM_DISK);
    }
    put(Part.RAFT, input);
  }

  @Override
  public void toDisk(DiskInput input) {
    if (input instanceof DiskInput.Append append) {
      world.elections.appended(this, append.batches());
    }
    world.flaw.toDisk(this, input);
    put(Part.DISK, input);
  }

  @Override
  public void toValues(ValueInput input) {
    if (input instanceof ValueInput.Read) {
      countWaiting();
    } else if (input instanceof ValueInput.Delete) {
      world.coverage.count(Rare.VALUES_DELETED);
    } else if (input instanceof ValueInput.Repair) {
      Violation.unless(rotten, "member %x repairs a value that nobody changed", id);
      world.coverage.count(Rare.ROTTEN_VALUE_FOUND);
    }
    put(Part.VALUES, input);
  }

  @Override
  public void toPeers(PeerInput input) {
    put(Part.PEERS, input);
  }

  @Override
  public void toReplica(ReplicaInput input) {
    if (input instanceof ReplicaInput.RaftChanged changed) {
      world.elections.changed(this, view, changed.view());
      view = changed.view();
    } else if (input instanceof ReplicaInput.Committed committed) {
      world.oracle.committed(this, committed.batch());
      if (committed.batch().entries().size() > world.options.applyEntries()) {
        world.coverage.count(Rare.APPLIED_IN_STEPS);
      }
    } else if (input instanceof ReplicaInput.Submitted submitted) {
      world.machine.oracle.submitted(submitted.entries());
    } else if (input instanceof ReplicaInput.Install) {
      world.coverage.count(Rare.SNAPSHOT_INSTALLED);
    }
    put(Part.REPLICA, input);
  }

  @Override
  public void toClient(String address, Answers answers) {
    world.divergence.answered(this, answers);
    world.answered(this, address, world.flaw.answered(answers));
  }

  @Override
  public void leadership(Leadership leadership) {}
}
