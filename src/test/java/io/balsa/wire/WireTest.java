package io.balsa.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.kit.Allocated;
import io.balsa.kit.Seed;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.HardState;
import io.balsa.raft.message.Message;
import io.balsa.raft.message.Snapshot;
import io.balsa.wire.proto.AppendRequest;
import io.balsa.wire.proto.RaftMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class WireTest {
  private static final int ROUNDS = 2_000;

  @Test
  void bringsBackEveryKindOfMessage() throws Exception {
    for (int kind = 0; kind < Samples.KINDS; kind++) {
      for (long seed : Seed.rounds(WireTest.class, 200)) {
        Message message = new Samples(new Random(seed)).message(kind);
        Frame frame = new Frame.Batch(List.of(message));
        assertThat(Wire.decode(Wire.encode(frame))).as("seed %d", seed).isEqualTo(frame);
      }
    }
  }

  @Test
  void sharesTheDataOfLargeEntries() throws Exception {
    Random random = Seed.random(WireTest.class);
    List<Entry> entries = new ArrayList<>();
    for (int length : new int[] {300_000, 0, 4_095, 4_096, 10, 300_000}) {
      byte[] data = new byte[length];
      random.nextBytes(data);
      entries.add(new Entry(1, entries.size() + 1, EntryType.NORMAL, Bytes.wrap(data)));
    }
    Frame frame =
        new Frame.Batch(
            List.of(
                new Message.AppendRequest(1, 2, 1, new EntryId(0, 0), entries, 0),
                new Message.Propose(1, 2, 1, entries)));

    ByteBuffer joined = ByteBuffer.allocate(2 << 20);
    Wire.encodeShared(frame).forEach(joined::put);

    assertThat(Wire.decode(joined.flip()).equals(frame)).isTrue();
    assertThat(Allocated.bytes(() -> Wire.encodeShared(frame))).isLessThan(20_000);
  }

  @Test
  void samplesHoldEveryMessageThatTravels() {
    List<Class<?>> kinds =
        IntStream.range(0, Samples.KINDS)
            .<Class<?>>mapToObj(kind -> new Samples(new Random(0)).message(kind).getClass())
            .toList();
    assertThat(kinds)
        .doesNotHaveDuplicates()
        .hasSize(Message.class.getPermittedSubclasses().length - localMessages().length);
  }

  @Test
  void bringsBackEveryKindOfFrame() throws Exception {
    for (long seed : Seed.rounds(WireTest.class, ROUNDS)) {
      Frame frame = new Samples(new Random(seed)).frame();
      assertThat(Wire.decode(Wire.encode(frame))).as("seed %d", seed).isEqualTo(frame);
    }
  }

  @Test
  void writesWhatTheGeneratedClassesWrite() throws Exception {
    for (long seed : Seed.rounds(WireTest.class, ROUNDS)) {
      byte[] ours = bytes(Wire.encode(new Samples(new Random(seed)).frame()));
      io.balsa.wire.proto.Frame generated = io.balsa.wire.proto.Frame.parseFrom(ours);
      assertThat(generated.getUnknownFields().asMap()).as("seed %d", seed).isEmpty();
      assertThat(generated.toByteArray()).as("seed %d", seed).isEqualTo(ours);
    }
  }

  @Test
  void standsAsTheSchemaSays() throws Exception {
    Frame frame =
        new Frame.Batch(
            List.of(
                new Message.AppendRequest(
                    -3L,
                    2,
                    7,
                    new EntryId(6, 41),
                    List.of(new Entry(7, 42, EntryType.CONF_CHANGE_V2, Bytes.utf8("data"))),
                    40)));

    RaftMessage message =
        io.balsa.wire.proto.Frame.parseFrom(Wire.encode(frame)).getBatch().getMessages(0);

    assertThat(message.getFrom()).isEqualTo(-3L);
    assertThat(message.getTo()).isEqualTo(2);
    assertThat(message.getTerm()).isEqualTo(7);
    AppendRequest append = message.getAppendRequest();
    assertThat(append.getPreviousTerm()).isEqualTo(6);
    assertThat(append.getPreviousIndex()).isEqualTo(41);
    assertThat(append.getCommit()).isEqualTo(40);
    assertThat(append.getEntries(0).getIndex()).isEqualTo(42);
    assertThat(append.getEntries(0).getType())
        .isEqualTo(io.balsa.wire.proto.EntryType.CONF_CHANGE_V2);
    assertThat(append.getEntries(0).getData().toStringUtf8()).isEqualTo("data");
  }

  @Test
  void reservesEnoughForEveryBatch() {
    for (long seed : Seed.rounds(WireTest.class, ROUNDS)) {
      Message message = new Samples(new Random(seed)).message();
      int length = Wire.encode(new Frame.Batch(List.of(message))).remaining();
      if (!(message instanceof Message.InstallSnapshot)) {
        assertThat(Wire.sizeBytes(message)).as("seed %d", seed).isGreaterThanOrEqualTo(length - 16);
      }
    }
  }

  /** What raft counts must bound what the transport counts, or it would drop what raft repeats. */
  @Test
  void entriesTakeNoMoreThanRaftCountsForThem() {
    for (long seed : Seed.rounds(WireTest.class, ROUNDS)) {
      Random random = new Random(seed);
      List<Entry> entries = new ArrayList<>();
      long term = random.nextLong(1, 1L << random.nextInt(1, 29));
      long previous = random.nextLong(1L << random.nextInt(1, 42));
      long encodedBytes = 0;
      for (int i = 1; i <= random.nextInt(50); i++) {
        EntryType type = EntryType.values()[random.nextInt(3)];
        Bytes data = Bytes.wrap(new byte[random.nextInt(1 << random.nextInt(1, 16))]);
        entries.add(new Entry(term, previous + i, type, data));
        encodedBytes += entries.get(i - 1).encodedBytes();
      }

      Message append =
          new Message.AppendRequest(1, 2, term, new EntryId(term, previous), entries, 0);

      assertThat(Wire.sizeBytes(append)).as("seed %d", seed).isLessThanOrEqualTo(96 + encodedBytes);
    }
  }

  @Test
  void aTraceWithoutHeadersIsNone() throws Exception {
    byte[] batch = {3 << 3 | 2, 2, 2 << 3 | 2, 0};

    assertThat(Wire.decode(ByteBuffer.wrap(batch))).isEqualTo(new Frame.Batch(List.of()));
  }

  @Test
  void readsFromTheMiddleOfABuffer() throws Exception {
    Frame frame = new Samples(new Random(1)).frame();
    byte[] encoded = bytes(Wire.encode(frame));
    ByteBuffer direct = ByteBuffer.allocateDirect(encoded.length + 20);
    direct.position(10).put(encoded).position(10).limit(10 + encoded.length);

    assertThat(Wire.decode(direct.slice())).isEqualTo(frame);
  }

  @ParameterizedTest
  @MethodSource("localMessages")
  void neverEncodesAMessageToALocalThread(Message local) {
    assertThatThrownBy(() -> Wire.encode(new Frame.Batch(List.of(local))))
        .isInstanceOf(InvariantException.class)
        .hasMessageContaining(local.getClass().getSimpleName());
  }

  @Test
  void refusesEveryFrameThatIsCutShort() {
    Frame frame =
        new Frame.Batch(
            List.of(
                new Samples(new Random(3)).message(1),
                new Samples(new Random(3)).message(5),
                new Samples(new Random(3)).message(12),
                new Samples(new Random(3)).message(Samples.SIGNAL)));
    byte[] whole = bytes(Wire.encode(frame));
    for (int length = 0; length < whole.length; length++) {
      ByteBuffer cut = ByteBuffer.wrap(whole, 0, length);
      assertThatThrownBy(() -> Wire.decode(cut))
          .as("cut to %d", length)
          .isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void readsOrRefusesDamagedFramesButNeverBreaks() {
    for (long seed : Seed.rounds(WireTest.class, 20_000)) {
      Random random = new Random(seed);
      byte[] bytes = bytes(Wire.encode(new Samples(random).frame()));
      for (int i = random.nextInt(4); i >= 0; i--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      decodeHostile(seed, bytes);
    }
  }

  @Test
  void readsOrRefusesNoiseButNeverBreaks() {
    for (long seed : Seed.rounds(WireTest.class, 20_000)) {
      Random random = new Random(seed);
      byte[] bytes = new byte[random.nextInt(200)];
      random.nextBytes(bytes);
      decodeHostile(seed, bytes);
    }
  }

  @Test
  void refusesEntriesWithHolesBetweenThem() {
    Message holes =
        new Message.AppendRequest(
            1,
            2,
            7,
            new EntryId(7, 4),
            List.of(
                new Entry(7, 5, EntryType.NORMAL, Bytes.EMPTY),
                new Entry(7, 7, EntryType.NORMAL, Bytes.EMPTY)),
            0);

    assertThatThrownBy(() -> Wire.decode(Wire.encode(new Frame.Batch(List.of(holes)))))
        .isInstanceOf(MalformedException.class)
        .hasMessage("append request: entries must follow each other: expected index 6, found 7");
  }

  @Test
  void refusesIndicesBeyondTheSignedRange() {
    Frame frame = new Frame.Batch(List.of(new Message.Heartbeat(1, 2, 7, -1, 0)));

    assertThatThrownBy(() -> Wire.decode(Wire.encode(frame)))
        .isInstanceOf(MalformedException.class)
        .hasMessage("commit too large: 18446744073709551615");
  }

  @Test
  void refusesAPartWhoseBytesChangedOnTheWay() {
    Bytes data = Bytes.utf8("some content of a snapshot");
    byte[] bytes = bytes(Wire.encode(new Frame.Part(64, data, false)));
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf("content");
    bytes[at] ^= 1;

    assertThatThrownBy(() -> Wire.decode(ByteBuffer.wrap(bytes)))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("checksum mismatch at offset 64");
  }

  @Test
  void aHelloTellsWhereTheSenderIs() throws Exception {
    Frame hello = Samples.hello(1, 2, "n1", List.of("http://h:1", "http://h:2"));
    Frame many = Samples.hello(1, 2, "n1", Collections.nCopies(17, "http://h:1"));

    assertThat(Wire.decode(Wire.encode(hello))).isEqualTo(hello);
    assertThatThrownBy(() -> Wire.decode(Wire.encode(many)))
        .isInstanceOf(MalformedException.class)
        .hasMessage("hello: too many peer URLs: 17 > 16");
  }

  @Test
  void refusesNamesThatWouldForgeALogLine() {
    Frame hello = Samples.hello(1, 2, "n1\nERROR forged", List.of());

    assertThatThrownBy(() -> Wire.decode(Wire.encode(hello)))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("name: must be one line");
  }

  private static void decodeHostile(long seed, byte[] bytes) {
    try {
      Wire.decode(ByteBuffer.wrap(bytes));
    } catch (MalformedException expected) {
      assertThat(expected).hasMessageMatching("\\P{Cntrl}+");
    } catch (RuntimeException e) {
      throw new AssertionError(
          "seed " + seed + " broke the reader; repeat with new Random(" + seed + ")", e);
    }
  }

  static Message[] localMessages() {
    return new Message[] {
      new Message.StorageAppend(
          1, Message.APPEND_THREAD, HardState.EMPTY, List.of(), Snapshot.EMPTY, false, List.of()),
      new Message.StorageAppendResponse(Message.APPEND_THREAD, 1, 1, EntryId.ZERO, Snapshot.EMPTY),
      new Message.StorageApply(1, Message.APPLY_THREAD, List.of(), List.of()),
      new Message.StorageApplyResponse(Message.APPLY_THREAD, 1, List.of())
    };
  }

  private static byte[] bytes(ByteBuffer buffer) {
    return Arrays.copyOfRange(
        buffer.array(),
        buffer.arrayOffset() + buffer.position(),
        buffer.arrayOffset() + buffer.limit());
  }
}
