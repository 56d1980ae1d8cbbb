package io.balsa.examples;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.raft.Peer;
import io.balsa.raft.ProposalDroppedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RawNode;
import io.balsa.raft.ReadState;
import io.balsa.raft.Ready;
import io.balsa.raft.Status;
import io.balsa.raft.StepException;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.wire.MessageCodec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One member of a replicated map. Call all methods from one thread, and call {@link #handleReady}
 * after each input or batch of inputs. If that throws, discard the member and start a new one from
 * the same file. Futures complete inside that method and {@link #tick}, so their callbacks must
 * call neither.
 *
 * <p>A real application needs more:
 *
 * <ul>
 *   <li>Bounded queues, which hand packets and ticks to the member's thread, and a limit on pending
 *       requests.
 *   <li>Client sessions in the state, because a put that timed out may still be applied.
 *   <li>Snapshots that are streamed from files, and some entries before the snapshot for slightly
 *       lagging followers. Here a string is limited to 65,535 bytes.
 *   <li>For throughput, {@code asyncStorageWrites}, and no sync of a new commit index, which {@code
 *       Ready.mustSync()} does not require.
 *   <li>A log that tells a torn record from a corrupt one: this one drops any bad last record. It
 *       also syncs its directory, which Java cannot do on Windows.
 *   <li>A {@code RaftObserver} for logs and metrics.
 * </ul>
 */
public final class RaftMap {
  /** What the transport carries. {@code snapshot} is null unless the message installs one. */
  public record Packet(long to, byte[] message, byte[] snapshot) {}

  private record Request(long deadline, CompletableFuture<Void> done) {}

  private static final int TIMEOUT_TICKS = 50;
  private static final int ENTRIES_PER_SNAPSHOT = 20; // Thousands, in a real application.

  private final Map<String, String> map = new TreeMap<>();
  private final Map<Long, Request> requests = new TreeMap<>();
  private final List<ReadState> reads = new ArrayList<>();
  private final Map<Snapshot, byte[]> receivedSnapshots = new HashMap<>();
  private final Consumer<Packet> transport;
  private final RandomGenerator random;
  private final RaftLogFile log;
  private final RawNode raft;
  private ConfState members;
  private long ticks;

  /**
   * Starts or restarts a member.
   *
   * @param founders the cluster's first members, or none if this member joins later
   * @param transport queues a packet for sending; may lose or reorder packets, but not repeat them
   * @param random also draws request ids, so it needs a new seed for every start of every member
   */
  public RaftMap(
      long id, List<Long> founders, Path file, Consumer<Packet> transport, RandomGenerator random)
      throws IOException {
    this.transport = transport;
    this.random = random;
    log = new RaftLogFile(file);
    restoreSnapshot();
    long applied = log.snapshot().last().index();
    raft = new RawNode(RaftConfig.builder(id, log.storage(), random).applied(applied).build());
    if (raft.lastIndex() == 0 && !founders.isEmpty()) {
      raft.bootstrap(founders.stream().map(member -> new Peer(member, Bytes.EMPTY)).toList());
    }
  }

  /** Completes when this member has applied the write. After a timeout it may still be applied. */
  public CompletableFuture<Void> put(String key, String value)
      throws IOException, ProposalDroppedException {
    long request = random.nextLong();
    ByteArrayOutputStream command = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(command);
    out.writeLong(request);
    out.writeUTF(key);
    out.writeUTF(value);
    raft.propose(Bytes.wrap(command.toByteArray()));
    return await(request);
  }

  /** A linearizable read. Completes with null if the key is absent. */
  public CompletableFuture<String> get(String key) {
    long request = random.nextLong();
    raft.readIndex(request);
    return await(request).thenApply(upToDate -> map.get(key));
  }

  /**
   * Adds, promotes, demotes or removes a member. Wait for one change to complete before the next.
   * To demote or remove the leader, call {@link #transferLeader}, and then ask the new leader.
   */
  public CompletableFuture<Void> changeMembers(ConfChange.OperationType type, long member)
      throws ProposalDroppedException {
    if (member == raft.leader() && type != ConfChange.OperationType.ADD_VOTER) {
      throw new IllegalStateException("member " + member + " leads: transfer leadership first");
    }
    long request = random.nextLong();
    var operations = List.of(new ConfChange.Operation(type, member));
    Bytes context = Bytes.utf8(Long.toString(request));
    raft.proposeConfChange(new ConfChange(ConfChange.Transition.AUTO, operations, context));
    return await(request);
  }

  /** Asks the leader to hand over to {@code member}. {@link #status} shows whether it has. */
  public void transferLeader(long member) {
    raft.transferLeader(member);
  }

  /** Call at a fixed interval, such as 100 ms. */
  public void tick() {
    raft.tick();
    ticks++;
    for (long request : List.copyOf(requests.keySet())) {
      if (requests.get(request).deadline() <= ticks) {
        requests.remove(request).done().completeExceptionally(new TimeoutException());
      }
    }
  }

  /** The transport calls this with each packet from another member. */
  public void receive(Packet packet) throws MalformedException {
    Message message = MessageCodec.decode(packet.message());
    if (message instanceof Message.InstallSnapshot install) {
      receivedSnapshots.put(install.snapshot(), packet.snapshot());
    }
    try {
      raft.step(message);
    } catch (StepException | ProposalDroppedException e) {
      // A response from a removed member, or a forwarded proposal: as harmless as a lost packet.
    }
  }

  /** The transport calls this for each packet with a snapshot, once it has arrived or is lost. */
  public void snapshotSent(long to, boolean delivered) {
    raft.reportSnapshot(to, delivered);
  }

  public Status status() {
    return raft.status();
  }

  /** Does the work that the inputs have caused. */
  public void handleReady() throws IOException, MalformedException {
    while (raft.hasReady()) {
      Ready ready = raft.ready();
      log.save(ready, receivedSnapshots.get(ready.snapshot())); // Durable before anything is sent.
      ready.messages().forEach(this::send);
      if (!ready.snapshot().isEmpty()) {
        restoreSnapshot();
      }
      for (Entry entry : ready.committedEntries()) {
        apply(entry);
      }
      raft.advance();
      serveReads(ready.readStates());
    }
    receivedSnapshots.clear();
    maybeTakeSnapshot();
  }

  private void send(Message message) {
    byte[] content = null;
    if (message instanceof Message.InstallSnapshot install) {
      if (!install.snapshot().equals(log.snapshot())) { // Replaced since the message was queued.
        raft.reportSnapshot(message.to(), false);
        return;
      }
      content = log.snapshotContent();
    }
    transport.accept(new Packet(message.to(), MessageCodec.encode(message), content));
  }

  private void apply(Entry entry) throws IOException, MalformedException {
    if (entry.type() != EntryType.NORMAL) {
      ConfChange change = ConfChange.decode(entry.data());
      members = raft.applyConfChange(entry.index(), change);
      if (!change.context().isEmpty()) { // The founders' entries have no request.
        complete(Long.parseLong(change.context().asUtf8().orElseThrow()));
      }
    } else if (!entry.data().isEmpty()) { // The core adds empty entries of its own.
      DataInputStream in = new DataInputStream(new ByteArrayInputStream(entry.data().toArray()));
      long request = in.readLong();
      map.put(in.readUTF(), in.readUTF());
      complete(request);
    }
  }

  private void serveReads(List<ReadState> confirmed) {
    reads.addAll(confirmed);
    for (ReadState read : reads) {
      if (read.index() <= raft.applied()) {
        complete(read.context());
      }
    }
    reads.removeIf(read -> !requests.containsKey(read.context()));
  }

  private void maybeTakeSnapshot() throws IOException {
    // A new member ignores a snapshot that does not list it, so a membership change needs one too.
    if (raft.applied() - log.snapshot().last().index() >= ENTRIES_PER_SNAPSHOT
        || !members.equals(log.snapshot().confState())) {
      ByteArrayOutputStream content = new ByteArrayOutputStream();
      DataOutputStream out = new DataOutputStream(content);
      for (Map.Entry<String, String> pair : map.entrySet()) {
        out.writeUTF(pair.getKey());
        out.writeUTF(pair.getValue());
      }
      log.compact(raft.applied(), members, content.toByteArray());
    }
  }

  private void restoreSnapshot() throws IOException {
    members = log.snapshot().confState();
    map.clear();
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(log.snapshotContent()));
    while (in.available() > 0) {
      map.put(in.readUTF(), in.readUTF());
    }
  }

  private CompletableFuture<Void> await(long request) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    requests.put(request, new Request(ticks + TIMEOUT_TICKS, done));
    return done;
  }

  private void complete(long request) {
    if (requests.containsKey(request)) {
      requests.remove(request).done().complete(null);
    }
  }
}
