package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The space of dead values comes back, on a member with small segments. */
class ValueSweepTest {
  private static final int SEGMENT_BYTES = 16 << 10;
  private static final int VALUE_BYTES = 396;
  private static final int RECORD_BYTES = 400;
  private static final int CRASH_STRIDE = Integer.getInteger("crash.stride", 41);

  private static final long NEVER = 1L << 40;

  private final long seed = Seed.of(ValueSweepTest.class);
  private final Random random = new Random(seed);
  private EngineCluster cluster;
  private EngineMember member;
  private long snapshotEntries = 1_000_000; // Only those that are needed to delete segments.
  private int[] versions; // Of each key; 0 before it is put.

  private void begin(int keys) throws StorageException {
    cluster = new EngineCluster(seed);
    cluster.valueOptions =
        new ValueOptions(0, Long.MAX_VALUE, SEGMENT_BYTES, 1 << 10, SEGMENT_BYTES);
    cluster.snapshotEntries = snapshotEntries;
    cluster.founders(1);
    member = cluster.leader();
    cluster.ticks(1); // No value is moved before the free space was measured.
    versions = new int[keys];
    for (int key = 0; key < keys; key++) {
      overwrite(key);
    }
  }

  private void overwrite(int key) throws StorageException {
    assertThat(cluster.call(member, put(key, versions[key] + 1))).isInstanceOf(Reply.Done.class);
    versions[key]++;
  }

  private static Request put(int key, int version) {
    return new Request.Write(Op.Put.of(name(key), Bytes.utf8(value(key, version)), 0));
  }

  private static Bytes name(int key) {
    return Bytes.utf8("key" + key);
  }

  private static String value(int key, int version) {
    String start = key + " " + version + " ";
    return start + "x".repeat(VALUE_BYTES - start.length());
  }

  /** Writes any keys, and compacts now and then. */
  private void overwrite(int times, Runnable each) throws StorageException {
    for (int i = 0; i < times; i++) {
      overwrite(random.nextInt(versions.length));
      if (i % 50 == 0) {
        compact();
        cluster.ticks(1);
      }
      each.run();
    }
  }

  private void compact() throws StorageException {
    cluster.call(member, new Request.Change(new Command.Compact(status().revision())));
  }

  private Reply.MemberStatus status() throws StorageException {
    return ((Reply.Status) cluster.call(member, new Request.Status())).status();
  }

  private Set<Long> segments() {
    try {
      return member.store.values().segments().keySet();
    } catch (StorageException e) {
      throw new AssertionError(e);
    }
  }

  private void assertAllValuesAreThere() throws StorageException {
    for (int key = 0; key < versions.length; key++) {
      assertThat(cluster.value(member, "key" + key, false))
          .as("seed %d", seed)
          .isIn(value(key, versions[key]), value(key, versions[key] + 1)); // The last may be there.
    }
  }

  @Test
  void spaceStaysBoundedWhileKeysAreOverwritten() throws StorageException {
    begin(500);
    int alive = 500 * RECORD_BYTES / SEGMENT_BYTES;
    int[] most = new int[1];

    overwrite(3_000, () -> most[0] = Math.max(most[0], segments().size()));

    assertThat(most[0]).as("seed %d", seed).isBetween(alive, 2 * alive + 12);
    assertAllValuesAreThere();
  }

  @Test
  void theSpaceOfDeletedKeysComesBackToo() throws StorageException {
    begin(500);

    Op all = new Op.DeleteRange(new KeyRange(name(1), KeyRange.UNBOUNDED), false);
    cluster.call(member, new Request.Write(all));
    compact();
    for (int i = 0; i < 5; i++) {
      overwrite(0);
      cluster.ticks(5);
    }

    assertThat(segments()).hasSizeLessThan(3);
  }

  @Test
  void theStatusTellsWhatIsOnTheDiskAndWhatOfThatIsInUse() throws StorageException {
    begin(100);
    assertThat(status().store().bytes()).isEqualTo(100 * RECORD_BYTES);
    assertThat(status().store().inUseBytes()).isEqualTo(100 * RECORD_BYTES);
    for (int key = 0; key < 100; key++) {
      overwrite(key);
    }
    assertThat(status().store().inUseBytes()).as("the past too").isEqualTo(200 * RECORD_BYTES);

    compact();
    assertThat(status().store().inUseBytes()).isEqualTo(100 * RECORD_BYTES);
    assertThat(status().store().bytes()).isGreaterThan(150 * RECORD_BYTES);
    overwrite(1_000, () -> {});
    cluster.ticks(20);

    Reply.MemberStatus status = status();
    assertThat(status.store().bytes())
        .as("seed %d", seed)
        .isLessThan(2 * 100 * RECORD_BYTES + 12 * SEGMENT_BYTES) // Of 1,200 that were written.
        .isBetween(filesIn("values"), filesIn("values") + (1 << 10)); // With the write buffer.
    assertThat(status.disk().logBytes()).isEqualTo(filesIn("wal")).isPositive();
    assertThat(status.disk().snapshotBytes()).isEqualTo(filesIn("snap")).isPositive();
  }

  private long filesIn(String directory) {
    Path path = EngineMember.DIRECTORY.resolve("member").resolve(directory);
    try {
      long bytes = 0;
      for (String name : member.files.list(path)) {
        bytes += member.files.size(path.resolve(name));
      }
      return bytes;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void whatWasBegunBeforeFindsItsValues() throws StorageException {
    begin(100);
    Reply.BackupPart first = (Reply.BackupPart) cluster.call(member, new Request.BackupOpen());
    overwrite(1_000, () -> {});
    assertThat(segments()).contains(1L);

    Reply.BackupPart part = first;
    while (!part.last()) {
      part = (Reply.BackupPart) cluster.call(member, new Request.BackupNext(first.backup()));
    }
    overwrite(200, () -> {});
    assertThat(segments()).doesNotContain(1L);
  }

  @Test
  @Tag("extended")
  void nothingIsLostWhereverThePowerGoes() throws StorageException {
    snapshotEntries = 100;
    int call = 1 + random.nextInt(CRASH_STRIDE);
    int runs = 0;
    for (boolean powerLost = true; powerLost; call += CRASH_STRIDE) {
      begin(60);
      member.files.losePowerAtCall(call);
      powerLost = false;
      for (int i = 0; i < 600 && !powerLost; i++) {
        powerLost = losesPower(random.nextInt(versions.length), i % 30 == 0);
      }
      if (powerLost) {
        runs++;
        member.crash(call % 3 / 2.0);
        member.start();
        cluster.leader();
      } else {
        member.files.losePowerAtCall(NEVER);
      }
      assertAllValuesAreThere();
    }
    System.out.printf("power lost %d times; repeat: -Dseed=%d%n", runs, seed);
    assertThat(runs).isGreaterThan(10);
  }

  /** Overwrites a key; whether the power went meanwhile. */
  private boolean losesPower(int key, boolean compacts) throws StorageException {
    try {
      if (compacts) {
        compact();
      }
      long asked = cluster.ask(member, put(key, versions[key] + 1), 5_000);
      cluster.until("an answer", () -> cluster.reply(asked) != null || member.files.hasLostPower());
      versions[key] += cluster.reply(asked) instanceof Reply.Done ? 1 : 0;
    } catch (StorageException | RuntimeException e) {
      if (!member.files.hasLostPower()) {
        throw e;
      }
    }
    return member.files.hasLostPower();
  }
}
