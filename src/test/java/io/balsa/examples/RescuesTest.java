package io.balsa.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Lease;
import io.balsa.jdk.MemberSettings;
import io.balsa.kit.Http;
import io.balsa.kit.Ports;
import io.balsa.restore.Restoration;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RescuesTest {
  private final String url = Ports.freeUrl();
  @TempDir private Path directory;
  private BalsaMember member;
  private Rescues rescues;

  @BeforeEach
  void start() {
    // Its revisions do not begin at 1.
    MemberSettings managed = new MemberSettings().managed().listenPeerUrl(Ports.freeUrl());
    member = BalsaMember.startTemporary(managed.listenClientUrls(url));
    rescues = new Rescues(member);
    member.put("orders/0", "cancelled");
    member.delete("orders/0");
    member.put("orders/1", "first");
    member.put("orders/1", "second");
    member.put("orders/2", "old");
    Lease lease = member.lease(Duration.ofMinutes(1));
    member.put("orders/3", "of a process", lease);
  }

  @AfterEach
  void close() {
    member.close();
  }

  private void deleteByMistake() {
    member.deletePrefix("orders/");
    member.put("orders/2", "new");
  }

  private void assertOnlyWhatWasLostIsBack() {
    assertThat(member.list("orders/"))
        .extracting(item -> item.key() + "=" + item.text())
        .containsExactly("orders/1=second", "orders/2=new");
  }

  @Test
  void aPrefixComesBackFromTheHistory() throws Exception {
    deleteByMistake();

    rescues.fromHistory("orders/", "orders/1");

    assertOnlyWhatWasLostIsBack();
  }

  @Test
  void theHistoryMayBeCompactedUpToTheDeletion() throws Exception {
    long revision = member.status().revision();
    deleteByMistake();
    Http.send("POST", url + "/v1/compact", "{\"revision\":" + revision + "}");
    assertThat(member.status().compactRevision()).isEqualTo(revision);

    rescues.fromHistory("orders/", "orders/1");

    assertOnlyWhatWasLostIsBack();
  }

  @Test
  void aPrefixComesBackFromABackup() throws Exception {
    Path file = directory.resolve("backup.db");
    rescues.backUp(file);
    deleteByMistake();

    rescues.fromBackup("orders/", file);

    assertOnlyWhatWasLostIsBack();
  }

  @Test
  void aBackupGetsItsNameWhenItIsComplete() throws Exception {
    Path file = directory.resolve("backup.db");

    rescues.backUp(file);

    assertThat(Restoration.inspect(file).revision()).isEqualTo(member.status().revision());
  }

  @Test
  void findingsArePrintedWithTheirSteps() {
    String nowhere = Ports.freeUrl();
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    try (BalsaStore store = BalsaStore.connect(nowhere)) {
      new Rescues(store).printFindings(new PrintStream(out, true, UTF_8));
    }

    assertThat(out.toString(UTF_8).lines())
        .containsExactly(
            "CRITICAL: " + nowhere + " does not respond: cannot connect",
            "  Start the members, or correct the endpoints");
  }
}
