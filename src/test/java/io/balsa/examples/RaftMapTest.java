package io.balsa.examples;

import static io.balsa.raft.message.ConfChange.OperationType.ADD_LEARNER;
import static io.balsa.raft.message.ConfChange.OperationType.ADD_VOTER;
import static io.balsa.raft.message.ConfChange.OperationType.REMOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.examples.RaftMap.Packet;
import io.balsa.kit.Seed;
import io.balsa.manual.Block;
import io.balsa.manual.Page;
import io.balsa.raft.ProposalDroppedException;
import io.balsa.raft.Role;
import io.balsa.raft.Status;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.wire.MessageCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of {@code docs/raft.md} on real files, with a list as its network. */
class RaftMapTest {
  private static final List<Long> FOUNDERS = List.of(1L, 2L, 3L);

  private final Random random = Seed.random(RaftMapTest.class);
  private final Map<Long, RaftMap> nodes = new TreeMap<>();
  private final List<Packet> network = new ArrayList<>();
  private final List<Message> delivered = new ArrayList<>();
  private Predicate<Message> lost = message -> false;
  private boolean reorders;
  @TempDir Path directory;

  @BeforeEach
  void electMemberOne() throws Exception {
    for (long id : FOUNDERS) {
      start(id);
    }
    for (int i = 0; i < 20; i++) { // The longest election timeout.
      deliver();
      node(1).tick();
    }
    deliver();
    assertThat(node(1).status().role()).isEqualTo(Role.LEADER);
    delivered.clear();
  }

  @Test
  void aWriteTakesTheMessagesThatTheManualShows() throws Exception {
    CompletableFuture<Void> put = node(1).put("colour", "green");
    deliver();

    assertThat(put).isCompleted();
    assertThat(Page.of("docs/raft.md").blocks())
        .filteredOn(block -> block.language().equals("text"))
        .extracting(Block::text)
        .singleElement()
        .extracting(text -> text.lines().map(line -> line.substring(3)).toList())
        .isEqualTo(delivered.stream().map(Message::toString).toList());
  }

  @Test
  void aWriteNeedsAMajority() throws Exception {
    nodes.remove(3L);
    assertThat(finish(node(2).put("colour", "green"))).isCompleted();

    nodes.remove(2L);
    assertThatThrownBy(finish(node(1).put("colour", "red"))::join)
        .hasCauseInstanceOf(TimeoutException.class);
    assertThatThrownBy(() -> node(1).put("colour", "red"))
        .isInstanceOf(ProposalDroppedException.class);
  }

  @Test
  void aLaggingFollowerAnswersAReadOnlyWhenItHasCaughtUp() throws Exception {
    lost = message -> message instanceof Message.AppendRequest && message.to() == 3;
    finish(node(1).put("colour", "green"));

    CompletableFuture<String> read = node(3).get("colour");
    deliver();
    assertThat(delivered).hasAtLeastOneElementOfType(Message.ReadIndexResponse.class);
    assertThat(read).isNotDone();

    lost = message -> false;
    assertThat(finish(read)).isCompletedWithValue("green");
  }

  @Test
  void aDeposedLeaderServesNoStaleReadAndLosesItsUncommittedWrite() throws Exception {
    RaftMap deposed = nodes.remove(1L);
    deposed.put("size", "lost");
    deposed.handleReady();
    network.clear();
    retry(() -> node(2).put("colour", "green"));

    nodes.put(1L, deposed);
    assertThat(deposed.status().role()).isEqualTo(Role.LEADER);
    assertThat(finish(deposed.get("colour"))).isCompletedExceptionally();

    start(1);
    assertThat(retry(() -> node(1).get("colour"))).isEqualTo("green");
    assertThat(retry(() -> node(1).get("size"))).isNull();
  }

  @Test
  void allMembersRestartFromTheirSnapshotsAndLogs() throws Exception {
    putKeys(30);

    for (long id : FOUNDERS) {
      Status before = node(id).status();
      start(id);
      assertThat(node(id).status())
          .extracting(Status::term, Status::vote, Status::commit, Status::applied)
          .containsExactly(2L, 1L, before.commit(), 23L);
    }

    for (long id : FOUNDERS) {
      assertHasKeys(id, 30);
    }
  }

  @Test
  void aTornLastRecordIsDroppedAndTheLogContinues() throws Exception {
    putKeys(1);
    int synced = (int) Files.size(file(1));
    node(1).put("torn", "write");
    node(1).handleReady();
    network.clear(); // A crash during the write comes before the messages.
    byte[] whole = Files.readAllBytes(file(1));

    for (int length = synced; length < whole.length - 1; length += 7) {
      Files.write(file(1), Arrays.copyOf(whole, length));
      assertThat(new RaftLogFile(file(1)).storage().lastIndex()).isEqualTo(5);
    }
    Files.write(file(1), Arrays.copyOf(Arrays.copyOf(whole, synced + 20), whole.length));
    start(1);
    putKeys(3);
    start(1);

    assertHasKeys(1, 3);
    assertThat(retry(() -> node(1).get("torn"))).isNull();
  }

  @Test
  void corruptionBeforeTheLastRecordIsRefused() throws Exception {
    putKeys(2);
    byte[] bytes = Files.readAllBytes(file(1));
    bytes[Files.readString(file(1)).indexOf('\n') + 20] ^= 1;
    Files.write(file(1), bytes);

    assertThatThrownBy(() -> start(1)).hasMessage(file(1) + " is corrupt in line 2");

    Files.write(file(1), Arrays.copyOf(bytes, 20));
    assertThatThrownBy(() -> start(1)).hasMessage(file(1) + " is corrupt in line 1");
  }

  @Test
  void aFourthMemberJoinsByASnapshotAndTheLeaderLeaves() throws Exception {
    putKeys(5);
    start(4);
    lost = message -> message instanceof Message.InstallSnapshot;
    assertThat(finish(node(2).changeMembers(ADD_LEARNER, 4))).isCompleted();
    runUntil(() -> node(4).status().leader() == 1);
    assertThat(finish(node(4).get("key0"))).isCompletedExceptionally();

    lost = message -> false;
    assertHasKeys(4, 5);
    assertThat(delivered).filteredOn(Message.InstallSnapshot.class::isInstance).hasSize(1);

    start(4);
    assertThat(node(4).status().isLearner(4)).isTrue();
    assertHasKeys(4, 5);
    assertThat(finish(node(1).changeMembers(ADD_VOTER, 4))).isCompleted();
    assertThatThrownBy(() -> node(1).changeMembers(REMOVE, 1))
        .hasMessage("member 1 leads: transfer leadership first");
    node(1).transferLeader(2);
    runUntil(() -> node(2).status().role() == Role.LEADER);
    assertThat(finish(node(2).changeMembers(REMOVE, 1))).isCompleted();
    nodes.remove(1L);
    nodes.remove(2L); // Members 3 and 4 are a majority only in the new configuration.
    start(3);

    putKeys(6);
    assertHasKeys(4, 6);
    assertThat(node(3).status().configuration().voters()).containsExactly(2L, 3L, 4L);
  }

  @Test
  void aSnapshotIsNeverSentWithTheContentOfANewerOne() throws Exception {
    lost = message -> message instanceof Message.InstallSnapshot;
    start(4);
    finish(node(1).changeMembers(ADD_LEARNER, 4));
    Snapshot newer = new Snapshot(new EntryId(3, 99), ConfState.ofVoters(FOUNDERS));
    byte[] heartbeatResponse = MessageCodec.encode(new Message.HeartbeatResponse(4, 1, 2, 0));
    byte[] install = MessageCodec.encode(new Message.InstallSnapshot(2, 1, 3, newer));

    node(1).receive(new Packet(1, heartbeatResponse, null));
    assertThat(node(1).status().progress().get(4L).pendingSnapshot()).isEqualTo(5);
    node(1).receive(new Packet(1, install, new byte[0]));
    node(1).handleReady();

    assertThat(network).extracting(Packet::to).containsExactly(2L);
  }

  @Test
  void acknowledgedWritesSurviveLossReorderingAndRestarts() throws Exception {
    lost = message -> random.nextInt(5) == 0;
    reorders = true;
    for (int i = 0; i < 60; i++) {
      String key = "key" + i;
      retry(() -> anyNode().put(key, "value of " + key));
      if (random.nextInt(4) == 0) {
        start(anyNode().status().id());
      }
      assertThat(retry(() -> anyNode().get(key))).isEqualTo("value of " + key);
    }

    lost = message -> false;
    for (long id : FOUNDERS) {
      assertHasKeys(id, 60);
    }
  }

  @Test
  void theExampleUsesOnlyTheJdkAndThePublicApi() throws IOException {
    List<String> api = new ArrayList<>(Files.readAllLines(Path.of("src/test/api/released.txt")));
    api.addAll(Files.readAllLines(Path.of("src/test/api/unreleased.txt")));
    Pattern name =
        Pattern.compile("(?:import (?:static )?|(?=io\\.balsa\\.(?!examples;)))([\\w.]+)");

    for (String file : List.of("RaftMap.java", "RaftLogFile.java", "ReplicatedList.java")) {
      String source = Files.readString(Path.of("src/test/java/io/balsa/examples", file));
      assertThat(name.matcher(source).results().map(result -> result.group(1)))
          .contains("io.balsa.raft.Ready")
          .allMatch(type -> type.startsWith("java.") || api.contains(type));
    }
  }

  private void start(long id) throws IOException {
    List<Long> founders = FOUNDERS.contains(id) ? FOUNDERS : List.of();
    nodes.put(id, new RaftMap(id, founders, file(id), network::add, new Random(random.nextLong())));
  }

  /** Delivers packets until the network is empty. */
  private void deliver() throws Exception {
    for (RaftMap node : nodes.values()) {
      node.handleReady();
    }
    while (!network.isEmpty()) {
      Packet packet = network.remove(reorders ? random.nextInt(network.size()) : 0);
      Message message = MessageCodec.decode(packet.message());
      boolean arrives = nodes.containsKey(packet.to()) && !lost.test(message);
      if (arrives) {
        delivered.add(message);
        node(packet.to()).receive(packet);
        node(packet.to()).handleReady();
      }
      if (packet.snapshot() != null) {
        node(message.from()).snapshotSent(packet.to(), arrives);
      }
    }
  }

  private void tick() throws Exception {
    nodes.values().forEach(RaftMap::tick);
    deliver();
  }

  private void runUntil(BooleanSupplier condition) throws Exception {
    deliver();
    for (int ticks = 0; !condition.getAsBoolean(); ticks++) {
      assertThat(ticks).as("ticks waited").isLessThan(1000);
      tick();
    }
  }

  private <T> CompletableFuture<T> finish(CompletableFuture<T> request) throws Exception {
    runUntil(request::isDone);
    return request;
  }

  private <T> T retry(Callable<CompletableFuture<T>> request) throws Exception {
    for (int attempt = 0; attempt < 1000; attempt++) {
      try {
        CompletableFuture<T> result = finish(request.call());
        if (!result.isCompletedExceptionally()) {
          return result.join();
        }
      } catch (ProposalDroppedException e) {
        tick();
      }
    }
    throw new AssertionError("no success in 1000 attempts");
  }

  private void putKeys(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      String key = "key" + i;
      retry(() -> anyNode().put(key, "value of " + key));
    }
  }

  private void assertHasKeys(long id, int count) throws Exception {
    for (int i = 0; i < count; i++) {
      String key = "key" + i;
      assertThat(retry(() -> node(id).get(key))).isEqualTo("value of " + key);
    }
  }

  private RaftMap node(long id) {
    return nodes.get(id);
  }

  private RaftMap anyNode() {
    return List.copyOf(nodes.values()).get(random.nextInt(nodes.size()));
  }

  private Path file(long id) {
    return directory.resolve(id + ".log");
  }
}
