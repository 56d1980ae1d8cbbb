package io.balsa.cluster.locks;

import io.balsa.client.BalsaException;
import io.balsa.jdk.BalsaMember;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.Hold;
import io.balsa.jdk.Item;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.Mirror;
import io.balsa.jdk.Operation;
import io.balsa.jdk.Txn;
import io.balsa.shedlock.BalsaLockProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;

/**
 * An instance of an application that carries out commands, and reports what it sees. It runs on a
 * test store, or as a process that reads its commands from the standard input.
 */
final class CommandedInstance {
  static final Duration TTL = Duration.ofSeconds(5);
  static final String ANSWER = "answer: ";

  enum Command {
    LOCK,
    TRY_LOCK,
    AWAIT_LOSS,
    IS_HELD,
    FENCED_WRITE,
    SHED_LOCK,
    LEAD,
    AWAIT_LEADERSHIP,
    AWAIT_CANCELLATION,
    LEADER,
    PUT,
    GET,
    MIRROR,
    IS_CURRENT
  }

  private final BalsaStore balsa;
  private final String name;
  private final CompletableFuture<String> leads = new CompletableFuture<>();
  private final CompletableFuture<String> cancelled = new CompletableFuture<>();
  private Hold hold;
  private Mirror mirror;

  CommandedInstance(BalsaStore balsa, String name) {
    this.balsa = balsa;
    this.name = name;
  }

  /** Takes the instance's name, and then a server's URL, or the settings of an embedded member. */
  public static void main(String[] arguments) {
    BalsaStore balsa =
        arguments.length == 2
            ? BalsaStore.connect(arguments[1])
            : BalsaMember.start(
                new MemberSettings()
                    .name(arguments[0])
                    .dataDir(Path.of(arguments[1]))
                    .listenClientUrls("none")
                    .listenPeerUrl(arguments[2])
                    .initialCluster(arguments[3]));
    CommandedInstance instance = new CommandedInstance(balsa, arguments[0]);
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      IO.println(ANSWER + instance.answer(Command.valueOf(line)));
    }
  }

  String answer(Command command) {
    try {
      return String.valueOf(carryOut(command));
    } catch (BalsaException e) {
      return describe(e);
    }
  }

  private static String describe(BalsaException failure) {
    return failure.getClass().getSimpleName() + " " + failure.kind();
  }

  private Object carryOut(Command command) {
    return switch (command) {
      case LOCK -> {
        hold = balsa.lock("lock", TTL).lockAsync().toCompletableFuture().join();
        yield hold.isHeld();
      }
      case TRY_LOCK -> balsa.lock("lock", TTL).tryLock();
      case AWAIT_LOSS -> describe(hold.lost().toCompletableFuture().join());
      case IS_HELD -> hold.isHeld();
      case FENCED_WRITE ->
          balsa.txn(new Txn().when(hold.held()).then(Operation.put("key", name))).succeeded();
      case SHED_LOCK ->
          new BalsaLockProvider(balsa)
              .lock(
                  new LockConfiguration(Instant.now(), "task", Duration.ofHours(1), Duration.ZERO))
              .isPresent();
      case LEAD -> lead();
      case AWAIT_LEADERSHIP -> leads.join();
      case AWAIT_CANCELLATION -> cancelled.join();
      case LEADER -> balsa.election("leader").leader().map(Item::text).orElse("none");
      case PUT -> balsa.put("key", name) > 0;
      case GET -> balsa.get("key").map(Item::text).orElse("none");
      case MIRROR -> {
        mirror = balsa.mirror("key");
        yield mirror.items().size();
      }
      case IS_CURRENT -> mirror.isCurrent();
    };
  }

  private String lead() {
    balsa
        .election("leader", TTL)
        .whileLeading(
            name,
            scope -> {
              leads.complete("leads");
              scope.awaitCancellation();
              cancelled.complete("cancelled");
            });
    return "campaigns";
  }
}
