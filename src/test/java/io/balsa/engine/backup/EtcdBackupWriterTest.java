package io.balsa.engine.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.engine.BackupLabel;
import io.balsa.kit.Seed;
import io.balsa.mvcc.ChangeReader;
import io.balsa.mvcc.HeapValues;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.StoreLoader;
import io.balsa.mvcc.StoreSnapshot;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.auth.Permission;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.raft.message.ConfState;
import io.balsa.raft.message.EntryId;
import io.balsa.storage.bolt.BoltReader;
import io.balsa.storage.bolt.BoltWriter;
import io.balsa.storage.file.MemoryFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is written while a store goes on changing is read again as it was at the beginning. */
class EtcdBackupWriterTest {
  private static final EntryId APPLIED = new EntryId(3, 400);
  private static final int SESSION = 1;

  private Random random;
  private Store store;
  private long sequence;

  @BeforeEach
  void begin() {
    begin(1);
  }

  private void begin(long seed) {
    random = new Random(seed);
    store = new Store();
    sequence = 0;
    store.apply(new Command.LeaseGrant(SESSION, 600));
    store.apply(new Command.LeaseGrant(-7, 60)); // The last one for etcd, the first one for us.
  }

  private Op.Put put() {
    Bytes value = Bytes.wrap(new byte[random.nextInt(1 << random.nextInt(14))]);
    int lease = random.nextInt(4) == 0 ? SESSION : 0;
    return Op.Put.of(Bytes.utf8("key/" + random.nextInt(400)), value, lease);
  }

  private void change() {
    int kind = random.nextInt(100);
    if (kind == 0) {
      store.apply(new Command.Compact(random.nextLong(store.revision()) + 1));
      while (store.compactStep(1_000)) {}
    } else if (kind == 1 && random.nextInt(4) == 0) {
      store.apply(new Command.RaiseRevision(store.revision() + 2_000_000_000));
    } else if (kind < 20) {
      Bytes key = Bytes.utf8("key/" + random.nextInt(400));
      store.apply(new Command.Write(new Op.DeleteRange(KeyRange.prefix(key), false)));
    } else if (kind < 30) {
      store.apply(new Command.WriteOnce(new Once(SESSION, ++sequence), put()));
    } else {
      store.apply(new Command.Write(put()));
    }
  }

  private Bytes write(Auth users, boolean isChanging) {
    return write(users, isChanging, false);
  }

  private Bytes write(Auth users, boolean isChanging, boolean withHistory) {
    EtcdBackupWriter.Origin origin =
        new EtcdBackupWriter.Origin(7, APPLIED, ConfState.ofVoters(List.of(5L)), BackupLabel.NONE);
    Bytes file = Bytes.EMPTY;
    try (EtcdBackupWriter writer =
        new EtcdBackupWriter(origin, store, users.state(), withHistory)) {
      while (!writer.isAtEnd()) {
        file = file.append(writer.next());
        for (int i = 0; isChanging && i < 50; i++) {
          change();
        }
      }
      assertThat(writer.remainingBytes()).isZero();
    }
    return file;
  }

  private static EtcdBackupReader.Contents read(Bytes file) throws Exception {
    return EtcdBackupReader.read(
        new MemoryFile(file), file.length(), new HeapValues(), Progress.NONE);
  }

  private static EtcdBackupCheck.Found check(Bytes file) throws Exception {
    return EtcdBackupCheck.check(new MemoryFile(file), file.length(), Progress.NONE);
  }

  private static List<KeyValue> items(Store store, long revision) {
    Result all = Whole.read(store, Op.Range.of(KeyRange.ALL, revision, 0, false));
    return ((OpResult.Ranged) ((Result.Written) all).result()).items();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readsWhatItWroteWhileTheStoreGoesOn(boolean withHistory) throws Exception {
    for (long seed : Seed.rounds(EtcdBackupWriterTest.class, 60)) {
      begin(seed);
      for (int i = random.nextInt(3_000); i > 0; i--) {
        change();
      }
      long revision = store.revision();
      long hash = store.stateHash();
      List<KeyValue> items = items(store, revision);
      List<Bytes> leased = store.leaseKeys(SESSION);

      Bytes file = write(new Auth(), true, withHistory);
      EtcdBackupReader.Contents found = read(file);

      assertThat(check(file))
          .as("seed %d", seed)
          .isEqualTo(new EtcdBackupCheck.Found(7, revision, APPLIED));
      assertThat(found.clusterId()).isEqualTo(7);
      assertThat(found.applied()).isEqualTo(APPLIED);
      assertThat(found.keys().revision()).as("seed %d", seed).isEqualTo(revision);
      assertThat(found.keys().stateHash()).as("seed %d", seed).isEqualTo(hash);
      assertThat(items(found.keys(), 0)).as("seed %d", seed).isEqualTo(items);
      assertThat(found.keys().leaseKeys(SESSION)).as("seed %d", seed).isEqualTo(leased);
      assertThat(found.keys().leases()).hasSize(2);
    }
  }

  @Test
  void theCheckKnowsTheRevisionWithoutAChangeAndFindsAChangeInTheWrongPlace() throws Exception {
    assertThat(check(write(new Auth(), false)).revision()).isEqualTo(1);
    store.apply(new Command.Write(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v"), 0)));
    String file = new String(write(new Auth(), false).toArray(), ISO_8859_1);
    String key = new String(EtcdSchema.revisionKey(2, 0, false).toArray(), ISO_8859_1);

    Bytes moved = Bytes.wrap(file.replace(key, key.replace('\2', '\3')).getBytes(ISO_8859_1));

    assertThatThrownBy(() -> check(moved))
        .hasMessageContaining("modified at 2 stands at revision 3");
  }

  @Test
  void theHistoryMakesNoDifferenceToTheRestoredStore() throws Exception {
    for (long seed : Seed.rounds(EtcdBackupWriterTest.class, 20)) {
      begin(seed);
      for (int i = random.nextInt(1_000); i > 0; i--) {
        change();
      }

      Store fromHistory = read(write(new Auth(), false, true)).keys();
      Store fromLiveData = read(write(new Auth(), true, false)).keys();

      assertThat(snapshot(fromLiveData)).as("seed %d", seed).isEqualTo(snapshot(fromHistory));
    }
  }

  private static Bytes snapshot(Store store) {
    Bytes all = Bytes.EMPTY;
    try (StoreSnapshot snapshot = store.snapshot()) {
      for (Bytes slice = snapshot.next(1 << 20); slice != null; slice = snapshot.next(1 << 20)) {
        all = all.append(slice);
      }
    }
    return all;
  }

  private static Op put(String key, String value) {
    return Op.Put.of(Bytes.utf8(key), Bytes.utf8(value), 0);
  }

  private static Op delete(String key) {
    return new Op.DeleteRange(KeyRange.of(Bytes.utf8(key)), false);
  }

  @Test
  void withoutHistoryItHasTheLiveValuesAndTheDeletionsOfItsOwnRevision() throws Exception {
    // As in etcd, only a deletion without an upper end may cover a put of its own transaction.
    Op deleteRest = new Op.DeleteRange(new KeyRange(Bytes.utf8("l"), KeyRange.UNBOUNDED), false);
    Op last =
        new Op.Txn(
            List.of(), List.of(put("short", "old"), deleteRest, put("added", "live")), List.of());
    for (Op op :
        List.of(
            put("kept", "old"),
            put("early", "old"),
            put("late", "old"),
            delete("early"),
            put("kept", "live"),
            last)) {
      store.apply(new Command.Write(op));
    }

    Bytes file = write(new Auth(), true);

    BoltReader database = new BoltReader(new MemoryFile(file), file.length());
    List<String> changes = new ArrayList<>();
    database.read(
        "key",
        (key, value) -> {
          KeyValue item = EtcdRecords.keyValue(value);
          String effect = EtcdSchema.isDeletion(key) ? "deleted" : item.value().toString();
          changes.add(EtcdSchema.revision(key) + " " + item.key() + " " + effect);
        });
    assertThat(changes)
        .containsExactly("6 kept live", "7 late deleted", "7 short deleted", "7 added live");
    Map<Bytes, Bytes> meta = new TreeMap<>();
    database.read("meta", meta::put);
    assertThat(meta)
        .containsEntry(EtcdSchema.COMPACTION_BEGUN, EtcdSchema.revisionKey(7, 0, false))
        .containsEntry(EtcdSchema.COMPACTION_ENDED, EtcdSchema.revisionKey(7, 0, false));
  }

  /** The manual gives this bound. Values of just over 8 KiB leave the most of a page unused. */
  @ParameterizedTest
  @ValueSource(ints = {0, 100, 2_100, 4_100, 5_500, 8_140, 8_200, 12_300, 16_400})
  void aBackupIsAtMostHalfAgainAsLargeAsTheLiveData(int valueBytes) {
    Bytes value = Bytes.wrap(new byte[valueBytes]);
    int keys = 2_000_000 / (valueBytes + 1_000);
    for (int i = 0; i < 3 * keys; i++) {
      store.apply(new Command.Write(Op.Put.of(Bytes.utf8("key/" + i % keys), value, 0)));
    }

    long bytes = write(new Auth(), false).length();

    assertThat(bytes).isLessThan(store.liveBytes() * 3 / 2 + (64 << 10));
  }

  /** An etcd that begins with it can show the past, and tell watches of it. */
  @Test
  void theChangesSinceTheCompactionAreInItInTheirOrder() throws Exception {
    for (int i = 0; i < 2_000; i++) {
      change();
    }
    store.apply(new Command.Compact(store.revision() / 2));
    List<KeyValue> expected = new ArrayList<>();
    long after = store.compactRevision() - 1;
    for (ChangeReader reader = store.changesAfter(after); reader.hasNext(); ) {
      reader.next();
      for (int i = 0; i < reader.size(); i++) {
        expected.add(reader.change(i, false).item());
      }
    }

    Bytes file = write(new Auth(), false, true);
    List<KeyValue> found = new ArrayList<>();
    new BoltReader(new MemoryFile(file), file.length())
        .read(
            "key",
            (key, value) -> {
              if (EtcdSchema.revision(key) > after) {
                KeyValue item = EtcdRecords.keyValue(value);
                long revision = EtcdSchema.revision(key);
                found.add(
                    EtcdSchema.isDeletion(key)
                        ? new KeyValue(item.key(), Bytes.EMPTY, 0, revision, 0, 0)
                        : item);
              }
            });

    assertThat(found).isEqualTo(expected);
  }

  @Test
  void answersOfSessionsAndUsersWithTheirTokensComeBack() throws Exception {
    Command.WriteOnce once = new Command.WriteOnce(new Once(SESSION, 1), put());
    Result answer = store.apply(once);
    Auth users = new Auth();
    for (AuthCommand command :
        List.of(
            new AuthCommand.RoleAdd("r\uffff"),
            new AuthCommand.RoleAdd("r\ud83d\ude00"), // Behind the other in bytes, not in chars.
            new AuthCommand.RoleGrant(
                "r\uffff", new Permission(Permission.Type.WRITE, KeyRange.of(Bytes.utf8("k")))),
            new AuthCommand.UserAdd("ann", "hash", true),
            new AuthCommand.UserGrantRole("ann", "r\uffff"))) {
      users.apply(command, Credentials.TRUSTED, 1);
    }

    Bytes file = write(users, false);
    EtcdBackupReader.Contents found = read(file);

    assertThat(found.keys().apply(once)).isEqualTo(answer);
    assertThat(found.users().state()).isEqualTo(users.state());

    Store changed = read(inAnotherTransaction(file)).keys();
    assertThat(changed.apply(once)).as("an etcd may have gone on").isNotEqualTo(answer);
    assertThat(changed.leases()).hasSize(2);
  }

  /** As an etcd leaves it that has changed something: without touching Balsa's bucket. */
  private static Bytes inAnotherTransaction(Bytes file) throws Exception {
    Map<String, TreeMap<Bytes, Bytes>> buckets = new TreeMap<>();
    BoltReader reader = new BoltReader(new MemoryFile(file), file.length());
    for (String name : List.of("auth", "authRoles", "authUsers", "balsa", "key", "lease", "meta")) {
      buckets.put(name, new TreeMap<>());
      reader.read(name, buckets.get(name)::put);
    }
    BoltWriter layout = new BoltWriter();
    write(buckets, layout);
    BoltWriter writer = new BoltWriter(layout.finish(), reader.transaction() + 2);
    write(buckets, writer);
    writer.finish();
    return writer.take();
  }

  private static void write(Map<String, TreeMap<Bytes, Bytes>> buckets, BoltWriter writer) {
    buckets.forEach(
        (name, bucket) -> {
          writer.bucket(name);
          bucket.forEach(writer::add);
        });
  }

  @Test
  void aRevisionWithoutChangesIsStillTheLastKey() throws Exception {
    store.apply(new Command.Write(Op.Put.of(Bytes.utf8("k"), Bytes.utf8("v"), 0)));
    Store restored = StoreLoader.goOnAt(1_000, store);
    EtcdBackupWriter.Origin origin =
        new EtcdBackupWriter.Origin(7, APPLIED, ConfState.ofVoters(List.of(5L)), BackupLabel.NONE);
    EtcdBackupWriter writer = new EtcdBackupWriter(origin, restored, new Auth().state(), false);
    Bytes file = Bytes.EMPTY;
    while (!writer.isAtEnd()) {
      file = file.append(writer.next());
    }
    List<Long> revisions = new ArrayList<>();
    new BoltReader(new MemoryFile(file), file.length())
        .read("key", (key, value) -> revisions.add(EtcdSchema.revision(key)));

    assertThat(revisions).containsExactly(2L, 1_000L);
    assertThat(read(file).keys().revision()).isEqualTo(1_000);
    assertThat(read(file).keys().keys()).isEqualTo(1);
  }
}
