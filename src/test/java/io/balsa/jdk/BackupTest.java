package io.balsa.jdk;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.RefusedException;
import io.balsa.data.Sha256;
import io.balsa.kit.Await;
import io.balsa.kit.BackupResponses;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Seed;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestUsers;
import io.balsa.restore.Restoration;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("extended")
class BackupTest {
  private static final int MIB = 1 << 20;
  private static final String ROOT = "{\"roles\":[],\"unrestricted\":true}";

  @TempVertx private static Vertx vertx;
  @TempDir private static Path directory;
  private static BalsaMember member;
  private static BalsaStore remote;

  @BeforeAll
  static void start() {
    member = BalsaMember.start(Stores.settings(directory.resolve("data")));
    remote = BalsaStore.connect(Stores.url(member));
    for (int i = 0; i < 8; i++) {
      member.put("large/" + i, new byte[MIB]);
    }
  }

  @AfterAll
  static void close() {
    remote.close();
    member.close();
  }

  static List<BalsaStore> stores() {
    return List.of(member, remote);
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void aStalledReaderDelaysNoWriteAndGetsTheStateOfItsCall(BalsaStore store) throws Exception {
    long revision = store.put("before", "1");
    Path file = Files.createTempFile(directory, "backup", ".db");

    try (InputStream backup = store.backup();
        OutputStream out = Files.newOutputStream(file)) {
      out.write(backup.read());
      store.deletePrefix("before");
      store.put("after", "2");
      backup.transferTo(out);
      assertThat(backup.read()).isEqualTo(-1);
    }

    assertThat(Restoration.inspect(file).revision()).isEqualTo(revision);
  }

  @ParameterizedTest(autoCloseArguments = false)
  @MethodSource("stores")
  void aBackupHasNoOverwrittenOrDeletedValue(BalsaStore store) throws Exception {
    store.put("password", "an overwritten secret");
    store.put("password", "a deleted secret");
    store.put("note", "a live value");
    store.delete("password");

    try (InputStream backup = store.backup()) {
      String file = new String(backup.readAllBytes(), StandardCharsets.ISO_8859_1);

      assertThat(Stream.of("an overwritten secret", "a deleted secret", "a live value"))
          .filteredOn(file::contains)
          .containsExactly("a live value");
    }
  }

  /**
   * With unbounded read-ahead, an unread backup would finish and stop counting against the limit of
   * concurrent backups.
   */
  @Test
  void unreadBackupsHoldTheirPlacesUntilTheyAreClosed() throws IOException {
    List<InputStream> open = new ArrayList<>();
    try {
      Await.until(() -> opens(open) && open.size() == 4);
      Await.never("a fifth backup", Duration.ofMillis(200), () -> opens(open));

      open.get(0).close();

      assertThatThrownBy(open.get(0)::read).hasMessageContaining("incomplete");
      Await.until(() -> opens(open));
    } finally {
      for (InputStream backup : open) {
        backup.close();
      }
    }
    Await.until("a place for other tests", () -> opens(open));
    try (InputStream last = open.get(open.size() - 1)) {
      last.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static boolean opens(List<InputStream> open) {
    try {
      return open.add(member.backup());
    } catch (RefusedException e) {
      assertThat(e).hasMessageContaining("which is the limit");
      return false;
    }
  }

  @Test
  void aLostConnectionFailsEveryFurtherRead() throws IOException {
    FaultyProxy proxy = FaultyProxy.start(vertx, member.clientPorts().get(0));
    proxy.cutAfter(5 * MIB);
    try (BalsaStore store = BalsaStore.connect(proxy.url());
        InputStream backup = store.backup()) {
      assertFailsForGood(backup, OutputStream.nullOutputStream());
    }
    proxy.stop();
  }

  @Test
  void aMemberThatIsClosedFailsItsBackup() throws IOException {
    BalsaMember other = BalsaMember.startTemporary();
    try (InputStream backup = other.backup()) {
      other.close();

      assertFailsForGood(backup, OutputStream.nullOutputStream());
    }
  }

  @Test
  void anInterruptedBackupDoesNotGoOn() throws IOException {
    try (InputStream backup = member.backup()) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(backup::readAllBytes).isInstanceOf(InterruptedIOException.class);
      assertThat(Thread.interrupted()).isTrue();

      assertFailsForGood(backup, OutputStream.nullOutputStream());
    }
  }

  private static void assertFailsForGood(InputStream backup, OutputStream out) {
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> backup.transferTo(out))
          .isInstanceOf(IOException.class)
          .hasMessageStartingWith("the backup is incomplete: ")
          .hasCauseInstanceOf(RefusedException.class);
    }
  }

  /**
   * Imitates a proxy that ends its response normally, even if it received only part of the backup.
   */
  @Test
  void onlyABackupWithItsChecksumEndsHoweverItIsSplit() throws IOException {
    SplittableRandom random = new SplittableRandom(Seed.of(BackupTest.class));
    byte[][] served = new byte[1][];
    SplittableRandom splits = random.split();
    HttpServer server =
        await(
            vertx
                .createHttpServer()
                .requestHandler(
                    request -> {
                      if (request.path().endsWith("snapshot")) {
                        BackupResponses.begin(request).end(parts(served[0], splits));
                      } else {
                        request.response().end(ROOT);
                      }
                    })
                .listen(0, "127.0.0.1"));
    try (BalsaStore store = BalsaStore.connect("http://127.0.0.1:" + server.actualPort())) {
      for (int run = 0; run < 30; run++) {
        byte[] content = new byte[random.nextInt(40, 200)];
        random.nextBytes(content);
        byte[] whole = Arrays.copyOf(content, content.length + 32);
        System.arraycopy(Sha256.digest().digest(content), 0, whole, content.length, 32);
        served[0] = whole;
        try (InputStream backup = store.backup()) {
          assertThat(backup.readAllBytes()).isEqualTo(whole);
        }

        served[0] =
            Arrays.copyOf(whole, run % 2 == 0 ? whole.length : random.nextInt(33, whole.length));
        if (run % 2 == 0) {
          served[0][random.nextInt(whole.length)] ^= 1;
        }
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try (InputStream backup = store.backup()) {
          assertFailsForGood(backup, received);
        }
        assertThat(received.size()).isEqualTo(served[0].length - 32);
      }
      served[0] = new byte[0];
      assertThatThrownBy(store::backup).hasMessageContaining("truncated or corrupt");
    }
    await(server.close());
  }

  private static Buffer parts(byte[] backup, SplittableRandom random) {
    Buffer body = Buffer.buffer();
    for (int from = 0, to; from < backup.length; from = to) {
      to = Math.min(backup.length, from + random.nextInt(70));
      body.appendBuffer(BackupResponses.part(Arrays.copyOfRange(backup, from, to)));
    }
    return body;
  }

  @Test
  void withUsersOnlyRootAndTheMemberItselfMayBackUp() throws IOException {
    try (BalsaMember guarded = BalsaMember.start(Stores.settings(directory.resolve("guarded")))) {
      String url = new TestUsers(Stores.url(guarded)).enable().url();
      try (BalsaStore root = Stores.as("root", Duration.ofSeconds(20), url);
          BalsaStore user = Stores.as("u", Duration.ofSeconds(20), url);
          InputStream ofRoot = root.backup();
          InputStream ofMember = guarded.backup()) {
        assertThat(ofRoot.readAllBytes()).hasSameSizeAs(ofMember.readAllBytes());
        assertThatThrownBy(user::backup)
            .isInstanceOfSatisfying(
                RefusedException.class, e -> assertThat(e.kind()).isEqualTo("permission-denied"));
      }
    }
  }
}
