package io.balsa.examples;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.raft.Peer;
import io.balsa.raft.ProposalDroppedException;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RawNode;
import io.balsa.raft.Ready;
import io.balsa.raft.StepException;
import io.balsa.raft.log.MemoryStorage;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;

/** One member of a replicated list of words. The method main runs three of them. */
public final class ReplicatedList {
  private static final List<Long> FOUNDERS = List.of(1L, 2L, 3L);

  private final List<String> words = new ArrayList<>(); // The state machine.
  private final MemoryStorage storage = new MemoryStorage(); // The core reads its log from here.
  private final Path file; // The durable copy of the storage.
  private final RawNode raft;

  private ReplicatedList(long id, Path file) throws IOException {
    this.file = file;
    if (Files.exists(file)) {
      load();
    }
    raft = new RawNode(RaftConfig.builder(id, storage, new Random(id)).build());
    if (raft.lastIndex() == 0) {
      raft.bootstrap(FOUNDERS.stream().map(member -> new Peer(member, Bytes.EMPTY)).toList());
    }
  }

  /** Takes a data directory and a word, and appends the word to the list. */
  public static void main(String[] args) throws Exception {
    Path directory = Files.createDirectories(Path.of(args[0]));
    Map<Long, ReplicatedList> members = new TreeMap<>();
    for (long id : FOUNDERS) {
      members.put(id, new ReplicatedList(id, directory.resolve(id + ".log")));
    }
    RawNode first = members.get(1L).raft;
    while (first.leader() == 0) { // A real program ticks on a timer, and never stops.
      members.values().forEach(member -> member.raft.tick());
      deliver(members);
    }
    first.propose(Bytes.utf8(args[1]));
    deliver(members);
    members.forEach((id, member) -> System.out.println("member " + id + ": " + member.words));
  }

  /** Stands in for the network, and passes messages on until no member has more to send. */
  private static void deliver(Map<Long, ReplicatedList> members)
      throws IOException, MalformedException {
    Queue<Message> network = new ArrayDeque<>();
    for (ReplicatedList member : members.values()) {
      member.handleReady(network);
    }
    while (!network.isEmpty()) {
      Message message = network.remove();
      ReplicatedList receiver = members.get(message.to());
      try {
        receiver.raft.step(message);
      } catch (StepException | ProposalDroppedException e) {
        // A refused message is as harmless as a lost one.
      }
      receiver.handleReady(network);
    }
  }

  /** Stores, sends and applies, in this order. */
  private void handleReady(Queue<Message> network) throws IOException, MalformedException {
    while (raft.hasReady()) {
      Ready ready = raft.ready();
      storage.append(ready.entries());
      storage.setHardState(ready.hardState());
      if (!ready.entries().isEmpty() || !ready.hardState().isEmpty()) {
        save();
      }
      network.addAll(ready.messages());
      for (Entry entry : ready.committedEntries()) {
        if (entry.type() != EntryType.NORMAL) {
          raft.applyConfChange(entry.index(), ConfChange.decode(entry.data()));
        } else if (!entry.data().isEmpty()) { // Every new leader commits an empty entry.
          words.add(entry.data().asUtf8().orElseThrow());
        }
      }
      raft.advance();
    }
  }

  /** Replaces the file by a rename, so that a crash keeps all of a Ready or none of it. */
  private void save() throws IOException {
    Path next = Path.of(file + ".next");
    try (var out = new DataOutputStream(Files.newOutputStream(next))) {
      HardState state = storage.initialState().hardState();
      out.writeLong(state.term());
      out.writeLong(state.vote());
      out.writeLong(state.commit());
      for (Entry entry : storage.entries(1, storage.lastIndex() + 1, Long.MAX_VALUE)) {
        out.writeLong(entry.term());
        out.writeUTF(entry.type().name());
        out.writeInt(entry.data().length());
        out.write(entry.data().toArray());
      }
    }
    try (FileChannel content = FileChannel.open(next, StandardOpenOption.WRITE)) {
      content.force(true);
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    try (FileChannel directory = FileChannel.open(file.getParent())) {
      directory.force(true); // Makes the rename durable.
    }
  }

  private void load() throws IOException {
    var in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
    storage.setHardState(new HardState(in.readLong(), in.readLong(), in.readLong()));
    while (in.available() > 0) {
      long term = in.readLong();
      EntryType type = EntryType.valueOf(in.readUTF());
      Bytes data = Bytes.wrap(in.readNBytes(in.readInt()));
      storage.append(List.of(new Entry(term, storage.lastIndex() + 1, type, data)));
    }
  }
}
