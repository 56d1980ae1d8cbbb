package io.balsa.jdk;

import io.balsa.client.BalsaException;
import io.balsa.kit.Await;
import io.balsa.storage.DataDir;
import io.balsa.storage.file.LocalFileSystem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Fills its own heap once while it embeds a member, holds a lock and writes. It exits with 0 if
 * Balsa kept all its guarantees, and prints the last acknowledged value of each writer. {@link
 * FullHeapTest} runs it.
 */
final class GreedyApplication {
  private static final Duration TTL = Duration.ofSeconds(2);
  // Allows for the request timeout of 6 s, the watchdog and the garbage collector.
  private static final Duration CALL_LIMIT = Duration.ofSeconds(12);
  private static final Duration END_LIMIT = Duration.ofSeconds(40);

  private final BalsaMember member;
  private final AtomicLongArray acknowledged = new AtomicLongArray(2);
  private volatile boolean isWriting = true;

  private GreedyApplication(BalsaMember member) {
    this.member = member;
  }

  static MemberSettings settings(Path data, String peerUrl, boolean isManaged) {
    MemberSettings settings =
        new MemberSettings()
            .dataDir(data)
            .listenClientUrls("http://127.0.0.1:0")
            .listenPeerUrl(peerUrl)
            .set("heartbeat-interval", Duration.ofMillis(50))
            .set("election-timeout", Duration.ofMillis(500))
            .set("quota-backend-bytes", "16MiB");
    return isManaged ? settings.managed() : settings;
  }

  @SuppressWarnings("CatchAndPrintStackTrace") // The test shows the output.
  public static void main(String[] arguments) {
    int code = 1;
    try {
      Path data = Path.of(arguments[0]);
      new GreedyApplication(
              BalsaMember.start(settings(data, arguments[1], Boolean.parseBoolean(arguments[2]))))
          .run(Long.parseLong(arguments[3]));
      DataDir.open(new LocalFileSystem(), data).close();
      code = 0;
    } catch (Exception | Error e) {
      e.printStackTrace();
    } finally {
      Runtime.getRuntime().halt(code);
    }
  }

  private void run(long millis) throws Exception {
    CompletableFuture<Void> ended = member.ended().toCompletableFuture();
    Hold hold = member.lock("job", TTL).lockAsync().toCompletableFuture().get();
    CompletableFuture<?> lost = hold.lost().toCompletableFuture();
    List<Thread> writers = List.of(new Thread(() -> write(0)), new Thread(() -> write(1)));
    writers.forEach(Thread::start);
    Await.until("both write", () -> acknowledged.get(0) > 0 && acknowledged.get(1) > 0);

    // The heap fills at a random time.
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    fillHeap();
    long filledNanos = System.nanoTime();

    isWriting = false;
    Await.until("no call hangs", CALL_LIMIT, () -> writers.stream().noneMatch(Thread::isAlive));
    Await.until(
        "the member has ended, or serves a TTL later",
        END_LIMIT,
        () -> ended.isDone() || (System.nanoTime() - filledNanos > TTL.toNanos() && serves(hold)));
    if (!hold.isHeld()) {
      lost.get(CALL_LIMIT.toSeconds(), TimeUnit.SECONDS);
    }
    String fate = ended.handle((none, why) -> "ended: " + why).getNow("serves");
    member.closeAsync().toCompletableFuture().get(END_LIMIT.toSeconds(), TimeUnit.SECONDS);
    System.out.println("report " + acknowledged.get(0) + " " + acknowledged.get(1) + " " + fate);
  }

  private boolean serves(Hold hold) {
    try {
      boolean isHeld =
          member.txn(new Txn().when(hold.held()).then(Operation.put("k", "v"))).succeeded();
      if (!isHeld && hold.isHeld()) {
        throw new AssertionError("the lock has expired unnoticed");
      }
      return true;
    } catch (BalsaException e) {
      return false;
    }
  }

  private void write(int writer) {
    for (long value = 1; isWriting; value++) {
      try {
        member.put("writer" + writer, Long.toString(value));
        acknowledged.set(writer, value);
      } catch (BalsaException | Error e) {
        // The write was not acknowledged.
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  private static void fillHeap() {
    try {
      Object[] rows = null;
      while (true) {
        rows = new Object[] {rows, new byte[200]};
      }
    } catch (OutOfMemoryError expected) {
      // This imitates an application request that fails and leaves its rows as garbage.
    }
  }
}
