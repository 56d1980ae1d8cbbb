package io.balsa.engine.replica;

import io.balsa.data.ByteReader;
import io.balsa.data.ByteWriter;
import io.balsa.data.Bytes;
import io.balsa.data.InvariantException;
import io.balsa.data.MalformedException;
import io.balsa.engine.Envelope;
import io.balsa.engine.MachineEntry;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.RosterEntry;
import io.balsa.engine.membership.Membership;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.fuzz.Fuzzer;
import io.balsa.mvcc.Footprint;
import io.balsa.mvcc.HeapValues;
import io.balsa.mvcc.RandomCommands;
import io.balsa.mvcc.StagedWrites;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.raft.message.ConfChange;
import io.balsa.raft.message.ConfChange.Operation;
import io.balsa.raft.message.ConfChange.OperationType;
import io.balsa.raft.message.ConfChange.Transition;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.Entry;
import io.balsa.raft.message.EntryId;
import io.balsa.raft.message.EntryType;
import io.balsa.raft.message.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Entries and snapshots as another member could have made them. */
class EngineFuzzTest {
  private static final Snapshot GENESIS =
      new Snapshot(new EntryId(1, 1), ConfState.ofVoters(List.of(1L, 2L)));
  private static final List<MemberInfo> FOUNDERS = List.of(member(1), member(2));

  @Test
  void envelopes() {
    new Fuzzer<>(
            getClass(),
            "envelope of an entry",
            MalformedException.class,
            input -> Envelope.decode(Bytes.wrap(input)))
        .samples(random -> envelope(random).toArray())
        .encodedBy(
            envelope ->
                Envelope.seal(
                        envelope.origin(), envelope.number(), Envelope.encode(envelope.payload()))
                    .toArray())
        .allocates(64 << 10, 250)
        .run();
  }

  @Test
  void configurationChanges() {
    new Fuzzer<>(
            getClass(),
            "configuration change",
            MalformedException.class,
            input -> ConfChange.decode(Bytes.wrap(input)))
        .samples(random -> change(random).encode().toArray())
        .encodedBy(change -> change.encode().toArray())
        .run();
  }

  @Test
  void memberships() {
    new Fuzzer<>(
            getClass(),
            "membership",
            MalformedException.class,
            input -> {
              ByteReader reader = new ByteReader(Bytes.wrap(input));
              Membership membership = Membership.decode(GENESIS.confState(), reader);
              reader.expectEnd();
              return new Known(membership);
            })
        .samples(random -> encoded(new Membership(GENESIS.confState(), members(random))))
        .encodedBy(known -> encoded(known.membership))
        .run();
  }

  /** A committed entry that no member can read stops it, with a reason, and changes nothing. */
  @Test
  void committedEntries() {
    new Fuzzer<>(
            getClass(),
            "committed entry",
            InvariantException.class,
            input -> {
              StateMachine machine = StateMachine.genesis(GENESIS, FOUNDERS);
              ByteReader reader = new ByteReader(Bytes.wrap(input));
              int type = reader.remaining() == 0 ? 0 : reader.u8() % EntryType.values().length;
              Bytes data =
                  Bytes.copyOf(input, input.length - reader.remaining(), reader.remaining());
              machine.apply(new Entry(1, 2, EntryType.values()[type], data));
              return machine.applied() + " " + machine.stateHash();
            })
        .samples(
            random -> {
              boolean changes = random.nextInt(3) == 0;
              Bytes data = changes ? change(random).encode() : envelope(random);
              EntryType type = changes ? EntryType.CONF_CHANGE_V2 : EntryType.NORMAL;
              return new ByteWriter(16).u8(type.ordinal()).raw(data).toArray();
            })
        .allocates(256 << 10, 500)
        .run();
  }

  @Test
  void contentsOfSnapshots() {
    List<byte[]> contents = contents(new Random(1));
    new Fuzzer<>(
            getClass(),
            "content of a snapshot",
            MalformedException.class,
            input -> {
              StateMachine.Loader loader = new StateMachine.Loader(GENESIS, new HeapValues());
              int half = input.length / 2;
              loader.accept(Bytes.copyOf(input, 0, half));
              loader.accept(Bytes.copyOf(input, half, input.length - half));
              return new Loaded(loader.finish());
            })
        .samples(random -> contents.get(random.nextInt(contents.size())))
        .encodedBy(loaded -> loaded.content().toArray())
        .allocates(256 << 10, 500)
        .run();
  }

  /** Members whose equality is that of their bytes. */
  private record Known(Membership membership) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Known known
          && Bytes.wrap(encoded(membership)).equals(Bytes.wrap(encoded(known.membership)));
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  /** A state whose equality is that of its snapshot. */
  private record Loaded(StateMachine machine) {
    Bytes content() {
      FilledContent content = new FilledContent(machine);
      ByteWriter all = new ByteWriter(1024);
      while (!content.isAtEnd()) {
        Bytes frame = content.next(1);
        all.raw(frame);
      }
      return Bytes.wrap(all.toArray());
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Loaded loaded && content().equals(loaded.content());
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  private static byte[] encoded(Membership membership) {
    ByteWriter writer = new ByteWriter(128);
    membership.encode(writer);
    return writer.toArray();
  }

  /** Contents of states that random commands led to. */
  private static List<byte[]> contents(Random random) {
    List<byte[]> contents = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      StateMachine machine = StateMachine.genesis(GENESIS, FOUNDERS);
      RandomCommands commands = new RandomCommands(random, 10);
      int entries = random.nextInt(60);
      for (int index = 2; index < entries; index++) {
        Bytes payload =
            Envelope.encode(
                new Envelope.KeyValueCommand(commands.command(machine.store().revision())));
        Bytes data = Envelope.seal(1 + index % 3, index, payload);
        machine.apply(new Entry(1, index, EntryType.NORMAL, data));
      }
      contents.add(new Loaded(machine).content().toArray());
    }
    return contents;
  }

  private static Bytes envelope(Random random) {
    Envelope.Payload payload =
        switch (random.nextInt(7)) {
          case 4 -> machineEntry(random);
          case 5 -> rosterEntry(random);
          case 6 -> new Envelope.Change(member(random.nextInt(4)), random.nextInt(2), step(random));
          case 0 -> new Envelope.Publish(member(random.nextInt(4)));
          case 1 -> new Envelope.Change(member(random.nextInt(4)), random.nextBoolean());
          default -> new Envelope.KeyValueCommand(new RandomCommands(random, 10).command(10));
        };
    return Envelope.seal(random.nextInt(4), random.nextInt(1_000), Envelope.encode(payload));
  }

  private static RosterEntry rosterEntry(Random random) {
    return switch (random.nextInt(3)) {
      case 0 -> new RosterEntry.Presence(new RosterEntry.Profile("zone", 5), random.nextBoolean());
      case 1 -> new RosterEntry.Mark(step(random), random.nextLong(), List.of(1L, 2L));
      default -> new RosterEntry.Withdrawal();
    };
  }

  private static RosterEntry.Step step(Random random) {
    RosterEntry.Kind[] kinds = RosterEntry.Kind.values();
    return new RosterEntry.Step(kinds[random.nextInt(kinds.length)], random.nextLong(), "why");
  }

  private static MachineEntry machineEntry(Random random) {
    MachineEntry.Stamp stamp =
        new MachineEntry.Stamp(random.nextInt(1 << 30), random.nextLong(), new Footprint(9, 5));
    Once once = random.nextBoolean() ? new Once(7, 1) : null;
    return switch (random.nextInt(9)) {
      case 4 -> outcome(random, once);
      case 5 -> new MachineEntry.Trial("m", Bytes.utf8("due"), random.nextInt(4));
      case 6 -> new MachineEntry.Abdication("m");
      case 7 ->
          new MachineEntry.Submission(
              "m",
              MachineEntry.Submission.Kind.COMMAND,
              Bytes.utf8("1"),
              once,
              Credentials.NOBODY,
              3,
              7_000);
      case 0 -> new MachineEntry.Call("m", Bytes.utf8("1"), once, Credentials.NOBODY, stamp);
      case 1 -> new MachineEntry.Timer("m", Bytes.utf8("due"), random.nextInt(9), stamp);
      case 2 -> new MachineEntry.Activation("m", 1 + random.nextInt(9));
      case 3 -> new MachineEntry.Report("m", List.of(1, 2));
      default -> new MachineEntry.Removal("m");
    };
  }

  private static MachineEntry outcome(Random random, Once once) {
    StagedWrites writes = new StagedWrites();
    writes.put(new MachineKeys("m").data(Bytes.utf8("a")), Bytes.utf8("1"));
    writes.delete(new MachineKeys("m").clock());
    return new MachineEntry.Outcome(
        "m",
        new MachineEntry.Link(random.nextInt(3), 2),
        MachineEntry.Link.after(random.nextInt(3)),
        random.nextBoolean() ? new MachineEntry.Ticket(1, 3, 9) : null,
        once,
        Credentials.NOBODY,
        random.nextBoolean() ? new OpResult.Answered(null, Bytes.utf8("2")) : null,
        writes,
        true);
  }

  private static ConfChange change(Random random) {
    List<Operation> operations = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      OperationType[] types = OperationType.values();
      operations.add(new Operation(types[random.nextInt(types.length)], random.nextInt(5)));
    }
    Envelope.Change about =
        new Envelope.Change(member(operations.get(0).member()), random.nextBoolean());
    return new ConfChange(
        Transition.values()[random.nextInt(Transition.values().length)],
        operations,
        Envelope.seal(1, random.nextInt(1_000), Envelope.encode(about)));
  }

  private static List<MemberInfo> members(Random random) {
    List<MemberInfo> members = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      members.add(member(i));
    }
    return members;
  }

  private static MemberInfo member(long id) {
    return new MemberInfo(
        id, "n" + id, List.of("http://127.0.0.1:" + (2_380 + id)), List.of("http://käse:1"));
  }
}
