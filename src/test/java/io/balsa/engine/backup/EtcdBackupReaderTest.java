package io.balsa.engine.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.MalformedException;
import io.balsa.kit.Seed;
import io.balsa.mvcc.HeapValues;
import io.balsa.mvcc.Store;
import io.balsa.mvcc.Whole;
import io.balsa.mvcc.auth.Auth;
import io.balsa.mvcc.auth.AuthState;
import io.balsa.mvcc.auth.Permission;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.mvcc.lease.Lease;
import io.balsa.storage.file.MemoryFile;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads what real etcds have saved; {@code keep.sh} beside the files shows what is in them. */
class EtcdBackupReaderTest {
  private static final int SHA256_BYTES = 32;
  private static final String NEWEST = "3.5.30";

  private static Bytes file(String version) throws IOException {
    try (InputStream packed =
            EtcdBackupReaderTest.class.getResourceAsStream("/io/balsa/etcd/" + version + ".db.gz");
        GZIPInputStream in = new GZIPInputStream(packed)) {
      Bytes file = Bytes.wrap(in.readAllBytes());
      return file.slice(0, file.length() - SHA256_BYTES);
    }
  }

  private static EtcdBackupReader.Contents read(Bytes file) throws Exception {
    return EtcdBackupReader.read(
        new MemoryFile(file), file.length(), new HeapValues(), Progress.NONE);
  }

  private static List<KeyValue> items(Store store) {
    Result all = Whole.read(store, Op.Range.of(KeyRange.ALL, 0, 0, false));
    return ((OpResult.Ranged) ((Result.Written) all).result()).items();
  }

  private static KeyValue item(Store store, String key) {
    return items(store).stream()
        .filter(item -> item.key().equals(Bytes.utf8(key)))
        .findAny()
        .orElse(null);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.16", NEWEST})
  void keysAndLeasesAreThoseOfTheEnd(String version) throws Exception {
    Store store = read(file(version)).keys();

    assertThat(store.revision()).isEqualTo(207);
    assertThat(store.compactRevision()).isEqualTo(207);
    assertThat(store.keys()).isEqualTo(18 + 5);
    for (int i = 0; i < 20; i++) {
      Bytes key = Bytes.utf8("key/" + i);
      Bytes value = Bytes.utf8("value " + (i == 0 ? 200 : 180 + i));
      int revision = i == 0 ? 204 : 184 + i;
      KeyValue expected =
          i == 3 || i == 5
              ? null
              : new KeyValue(
                  key, value, i == 7 ? 71 : i == 0 ? 21 : i + 1, revision, i == 7 ? 7 : 10, 0);
      assertThat(item(store, "key/" + i)).isEqualTo(expected);
    }
    assertThat(item(store, "long").value().length()).isEqualTo(10_000);
    assertThat(item(store, "together").modRevision()).isEqualTo(206);
    assertThat(item(store, "together/2").value()).isEqualTo(Bytes.utf8("2"));
    assertThat(items(store).get(0).key().toArray()).containsExactly(0, 0xff, 0x80);
    assertThat(store.leases()).containsExactly(new Lease(0x1234, 8_000_000_000L, 1));
    assertThat(store.leaseKeys(0x1234)).containsExactly(Bytes.utf8("leased"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.4.16", NEWEST})
  void usersKeepTheirPasswordsAndPermissions(String version) throws Exception {
    Auth auth = read(file(version)).users();
    AuthState users = auth.state();

    assertThat(auth.stateHash()).isNotZero();
    assertThat(users.enabled()).isTrue();
    assertThat(users.users().keySet()).containsExactly("ann", "root");
    assertThat(users.users().get("ann").hash()).startsWith("$2a$10$").hasSize(60);
    assertThat(users.users().get("ann").roles()).containsExactly("reader");
    assertThat(users.users().get("root").roles()).containsExactly("root");
    assertThat(users.roles().get("reader"))
        .containsExactly(
            new Permission(Permission.Type.READ, KeyRange.prefix(Bytes.utf8("key/"))),
            new Permission(
                Permission.Type.WRITE, new KeyRange(Bytes.utf8("z"), KeyRange.UNBOUNDED)));
  }

  @Test
  void aFileThatIsCutOffIsRefused() throws Exception {
    Bytes file = file(NEWEST);
    for (int length = 0; length < file.length(); length += 512) {
      Bytes cut = file.slice(0, length);
      assertThatThrownBy(() -> read(cut))
          .isInstanceOf(MalformedException.class)
          .hasMessageStartingWith("corrupt at byte ");
    }
  }

  /** Behind a wrong byte there may be another value, but no other failure than a clear one. */
  @Test
  void damageIsRefusedWithItsPlaceOrLeavesTheKeysThatItMisses() throws Exception {
    byte[] whole = file(NEWEST).toArray();
    Random random = Seed.random(EtcdBackupReaderTest.class);
    int refused = 0;
    int farOff = 0;
    for (int i = 0; i < 1_000; i++) {
      byte[] broken = whole.clone();
      int at = random.nextInt(broken.length);
      broken[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      try {
        int keys = items(read(Bytes.wrap(broken)).keys()).size();
        farOff += keys < 22 || keys > 25 ? 1 : 0;
      } catch (MalformedException e) {
        refused++;
        // The second if the flip is in a bucket's name.
        assertThat(e.getMessage())
            .as("byte %d", at)
            .containsPattern("^corrupt|^bucket \\w+ is missing");
      }
    }
    assertThat(refused).isGreaterThan(20);
    // Pages have no checksum, so a rare flip hides whole pages. Only the file's SHA-256 tells.
    assertThat(farOff).isLessThan(5);
  }
}
