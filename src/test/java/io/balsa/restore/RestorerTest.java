package io.balsa.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.engine.MemberInfo;
import io.balsa.engine.backup.Progress;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.replica.SampleBackup;
import io.balsa.engine.replica.snapshot.Recovery;
import io.balsa.engine.replica.state.StateMachine;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.storage.DataDir;
import io.balsa.storage.Identity;
import io.balsa.storage.MemberStore;
import io.balsa.storage.file.DiskFullException;
import io.balsa.storage.file.MemoryFile;
import io.balsa.storage.file.SimulatedFileSystem;
import io.balsa.storage.file.StorageException;
import io.balsa.storage.wal.WalOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RestorerTest {
  private static final int VALUE_BYTES = 12_000;
  private static final int KEYS = 300;
  private static final int WRITTEN_TOGETHER = 256 << 10;
  private static final List<MemberInfo> FOUNDERS =
      List.of(
          new MemberInfo(1, "n1", List.of("http://a"), List.of()),
          new MemberInfo(2, "n2", List.of("http://b"), List.of()));

  private final SimulatedFileSystem files = new SimulatedFileSystem(new Random(1));

  private static Bytes value(int i) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(i).nextBytes(value);
    return Bytes.wrap(value);
  }

  /** Of a cluster with a lease, a user and keys, one of them written twice. */
  private static SampleBackup backup() {
    Store store = new Store();
    store.apply(new Command.LeaseGrant(9, 600));
    for (int i = 0; i <= KEYS; i++) {
      Bytes key = Bytes.utf8("k" + i % KEYS);
      store.apply(new Command.Write(Op.Put.of(key, value(i), 9)));
    }
    Auth users = new Auth();
    users.apply(new AuthCommand.UserAdd("root", "hash", false), Credentials.TRUSTED, 1);
    return new SampleBackup(store, users);
  }

  private MemberStore open(long member) throws StorageException {
    return MemberStore.open(
        DataDir.open(files, Path.of("/balsa" + member)),
        new Identity(5, member, "n" + member),
        new WalOptions(1 << 16, 1 << 16),
        () -> 0L);
  }

  private void restore(long member) throws Exception {
    try (MemberStore store = open(member)) {
      Restorer restorer = new Restorer(store);
      MemoryFile backup = backup().file();
      restorer.read(backup, backup.size(), Progress.NONE);
      restorer.found(FOUNDERS);
    }
  }

  private static Bytes read(Recovery recovery, String key) {
    Op range = Op.Range.of(KeyRange.of(Bytes.utf8(key)), 0, 0, false);
    Result result = Whole.read(recovery.state().store(), range, recovery.values()::fetch);
    return ((OpResult.Ranged) ((Result.Written) result).result()).items().get(0).value();
  }

  @Test
  void theFirstStartFindsAllAndWritesNoValue() throws Exception {
    restore(1);
    files.restart(0); // Only what is durable is there.

    try (MemberStore store = open(1)) {
      Recovery recovery = Recovery.of(store, ValueOptions.of(0));

      assertThat(recovery.values().segments()).isEqualTo(store.values().segments()).isNotEmpty();
      assertThat(recovery.state().store().keys()).isEqualTo(KEYS);
      assertThat(recovery.state().store().revision()).isEqualTo(1_000_000_302);
      assertThat(recovery.state().cluster().awaitsHistory()).isTrue();
      assertThat(recovery.state().store().leaseKeys(9)).hasSize(KEYS);
      assertThat(recovery.state().auth().stateHash()).isNotZero();
      assertThat(read(recovery, "k0")).isEqualTo(value(KEYS));
      assertThat(read(recovery, "k299")).isEqualTo(value(299));
    }
  }

  @Test
  void allFoundersBeginWithTheSameState() throws Exception {
    restore(1);
    restore(2);
    try (MemberStore first = open(1);
        MemberStore second = open(2)) {
      StateMachine state = Recovery.of(first, ValueOptions.of(0)).state();
      StateMachine other = Recovery.of(second, ValueOptions.of(0)).state();
      assertThat(state.stateHash()).isNotZero().isEqualTo(other.stateHash());
      assertThat(state.membership().members()).isEqualTo(other.membership().members()).hasSize(2);
    }
  }

  private long valueBytesInFiles() {
    long bytes = 0;
    try {
      for (Path file : files.allFiles()) {
        bytes += file.toString().endsWith(".values") ? files.content(file).length : 0;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes;
  }

  @Test
  void valuesDoNotWaitInMemory() throws Exception {
    try (MemberStore store = open(1)) {
      Restorer restorer = new Restorer(store);
      MemoryFile backup = backup().file();
      AtomicLong read = new AtomicLong();
      restorer.read(
          backup,
          backup.size(),
          (done, total) -> {
            read.set(done);
            assertThat(done - valueBytesInFiles()).isLessThan(2 * WRITTEN_TOGETHER);
          });
      assertThat(read).hasValueGreaterThan(10 * WRITTEN_TOGETHER);
    }
  }

  @Test
  void aFullDiskIsSaid() throws Exception {
    files.capacity(files.usedBytes() + (2 << 20));
    assertThatThrownBy(() -> restore(1))
        .isInstanceOf(DiskFullException.class)
        .hasMessageStartingWith("disk full: ");
  }
}
