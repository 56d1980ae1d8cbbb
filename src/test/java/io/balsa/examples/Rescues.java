package io.balsa.examples;

import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Change;
import io.balsa.jdk.Condition;
import io.balsa.jdk.Event;
import io.balsa.jdk.Finding;
import io.balsa.jdk.Item;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Operation;
import io.balsa.jdk.Subscription;
import io.balsa.jdk.Txn;
import io.balsa.jdk.Watch;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What an application can do on a bad night: {@code docs/backup.md} and {@code docs/java.md}. */
record Rescues(BalsaStore balsa) {
  void printFindings(PrintStream out) {
    for (Finding finding : balsa.diagnose()) {
      out.println(finding.severity() + ": " + finding.summary());
      finding.advice().forEach(step -> out.println("  " + step));
    }
  }

  void backUp(Path file) throws IOException {
    Path part = Files.createTempFile(file.getParent(), "backup", ".part");
    try (InputStream backup = balsa.backup();
        OutputStream out = Files.newOutputStream(part)) {
      backup.transferTo(out);
    }
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
  }

  void putBack(Item item) {
    if (item.leaseId().isEmpty()) {
      Operation put = Operation.put(item.key(), item.bytes());
      balsa.txn(new Txn().when(Condition.missing(item.key())).then(put));
    }
  }

  void fromHistory(String prefix, String lostKey) throws Exception {
    Watch history = Watch.prefix(prefix).from(balsa.status().compactRevision() + 1).withPrevious();
    CompletableFuture<Event> deletion = new CompletableFuture<>();
    Consumer<Event> search =
        event -> {
          if (event.changes().stream()
              .anyMatch(c -> c.isDelete() && c.item().key().equals(lostKey))) {
            deletion.complete(event);
          }
        };
    Subscription replay = balsa.watch(history, search);
    try (replay) {
      for (Change change : deletion.get(1, TimeUnit.MINUTES).changes()) {
        change.previous().ifPresent(this::putBack);
      }
    }
  }

  void fromBackup(String prefix, Path file) {
    MemberSettings settings =
        new MemberSettings()
            .managed()
            .set("restore-from", file)
            .set("request-timeout", "10m"); // The first call waits for the restore.
    try (BalsaMember past = BalsaMember.startTemporary(settings)) {
      past.scan(prefix).forEach(this::putBack);
    }
  }
}
