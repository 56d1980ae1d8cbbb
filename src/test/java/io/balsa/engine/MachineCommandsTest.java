package io.balsa.engine;

import static io.balsa.engine.MachineCluster.NAME;
import static io.balsa.engine.MachineCluster.SESSION;
import static io.balsa.engine.MachineCluster.add;
import static io.balsa.engine.MachineCluster.assertRefused;
import static io.balsa.engine.MachineCluster.command;
import static io.balsa.engine.MachineCluster.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.machine.State;
import io.balsa.mvcc.auth.AuthCommand;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.auth.Permission;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.MachineKeys;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.storage.file.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What commands and queries may do, on three whole engines that cache no values. */
class MachineCommandsTest {
  private final MachineCluster cluster = new MachineCluster();
  private final EngineCluster engines = cluster.engines;

  private static Object putMany(State state, String prefix, int count, Object value) {
    IntStream.range(0, count).forEach(i -> state.put(prefix + i, value));
    return count;
  }

  @Test
  void aCommandIsOneRevisionAndAQueryTakesNoEntry() throws StorageException {
    cluster.start();
    Reply.Done first = (Reply.Done) cluster.call(command("add", null));
    Reply.Done second = (Reply.Done) cluster.run(state -> putMany(state, "k", 3, "v"));
    engines.ticks(50); // Until the hash checks are over.
    long index = engines.leader().replica.appliedIndex();

    assertThat(second.revision()).isEqualTo(first.revision() + 1);
    assertThat(cluster.read(view -> view.scan("k", String.class))).isEqualTo("{k0=v, k1=v, k2=v}");
    assertThat(engines.leader().replica.appliedIndex()).isEqualTo(index);
    assertThat(engines.value(engines.follower(), MachineCluster.TYPE.keyPrefix() + "n", false))
        .isEqualTo("1");
  }

  @Test
  void aCommandSeesItsOwnWritesInPages() throws StorageException {
    cluster.start().run(state -> putMany(state, "k", 6, 0));

    Reply reply =
        cluster.run(
            state -> {
              state.delete("k1");
              state.delete("k2");
              state.put("k35", 1);
              state.put("k4", 2);
              return List.of(
                  state.scan("k", "k0", 3, Integer.class),
                  state.scan("k", "k4", 9, Integer.class),
                  state.scan("k", "l", 9, Integer.class),
                  state.get("k1", Integer.class));
            });

    assertThat(result(reply)).isEqualTo("[{k3=0, k35=1, k4=2}, {k5=0}, {}, Optional.empty]");
  }

  @Test
  void anExceptionUndoesTheWritesAndIsTheRefusal() throws StorageException {
    cluster.start();
    Function<RuntimeException, Function<State, Object>> failing =
        thrown ->
            state -> {
              add(state, "n");
              state.schedule("later", Duration.ZERO, "add");
              throw thrown;
            };

    assertRefused(
        cluster.run(failing.apply(new IllegalStateException("sold out"))),
        Refusal.COMMAND_REFUSED,
        "sold out");
    assertRefused(
        cluster.run(failing.apply(new NullPointerException())),
        Refusal.COMMAND_REFUSED,
        "NullPointerException");
    assertRefused(
        cluster.run(MachineCommandsTest::recurse), Refusal.COMMAND_REFUSED, "StackOverflowError");
    assertRefused(
        cluster.call(new Request.MachineCommand(NAME, Bytes.utf8("{"), null)),
        Refusal.COMMAND_REFUSED,
        "JSON");
    cluster.assertMembersAgree();
    assertThat(cluster.read(view -> view.scan("", Long.class))).isEqualTo("{}");
  }

  private static Object recurse(State state) {
    return state == null ? 0 : List.of(recurse(state));
  }

  @Test
  void aRepetitionGetsTheFirstResultOrRefusalAlsoAfterRestarts() throws StorageException {
    cluster.start();
    cluster.define(
        "take",
        state -> state.get("n", Long.class).orElseThrow(() -> new IllegalStateException("none")));
    Request refused = command("take", new Once(SESSION, 1));
    Request accepted = command("add", new Once(SESSION, 2));
    assertRefused(cluster.call(refused), Refusal.COMMAND_REFUSED, "none");
    Reply first = cluster.call(accepted);

    engines.snapshotEntries = 1;
    for (int round = 0; round < 2; round++) { // From the log, then from a snapshot.
      for (long id = 1; id <= 3; id++) {
        cluster.restart(id);
      }
      assertThat(engines.call(engines.follower(), accepted)).isEqualTo(first);
      assertRefused(cluster.call(refused), Refusal.COMMAND_REFUSED, "none");
      engines.ticks(5);
    }
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("2");
  }

  @Test
  void aCommandRunsOnceInTheClusterAndNoStartRunsItAgain() throws StorageException {
    cluster.start();
    AtomicInteger runs = new AtomicInteger();
    Request command =
        cluster.define("run", state -> putMany(state, "k", 1, runs.incrementAndGet()));

    result(engines.call(engines.follower(), command));
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }

    cluster.assertMembersAgree();
    assertThat(runs).hasValue(1);
    assertThat(cluster.read(view -> view.scan("k", Integer.class))).isEqualTo("{k0=1}");
  }

  @Test
  void everyErrorIsARefusal() throws StorageException {
    cluster.start();
    Error hostile =
        new Error() {
          @Override
          public String getMessage() {
            throw new AssertionError("no message");
          }
        };

    for (Error error :
        List.of(new OutOfMemoryError("heap"), new NoClassDefFoundError("Prices"), hostile)) {
      Reply reply =
          cluster.run(
              state -> {
                add(state, "n");
                throw error;
              });
      assertRefused(reply, Refusal.COMMAND_REFUSED, error.getClass().getName());
    }
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("1");
  }

  @Test
  void codeThatOverflowsItsStackWhileItReadsLeavesTheStoreWhole() throws StorageException {
    cluster.start().call(command("add", null));

    assertRefused(
        cluster.run(state -> readAtEachDepth(state, new AtomicInteger())),
        Refusal.COMMAND_REFUSED,
        "StackOverflowError");

    assertThat(result(cluster.call(command("add", null)))).isEqualTo("2");
  }

  /** Reads in each of the deepest frames, from the end of the stack upwards. */
  private static Object readAtEachDepth(State state, AtomicInteger reads) {
    try {
      return readAtEachDepth(state, reads);
    } catch (StackOverflowError e) {
      if (reads.incrementAndGet() < 900) {
        state.get("absent", Long.class);
      }
      throw e;
    }
  }

  @Test
  void aCommandWaitsForValuesOnTheDiskAndRunsOnce() throws StorageException {
    cluster.start().run(state -> putMany(state, "k", 300, 1));
    engines.ticks(5);
    AtomicInteger runs = new AtomicInteger();

    Reply reply =
        cluster.run(
            state -> {
              runs.incrementAndGet();
              return IntStream.range(0, 300)
                  .map(i -> state.get("k" + i, Integer.class).orElseThrow())
                  .sum();
            });

    assertThat(result(reply)).isEqualTo("300");
    assertThat(runs).hasValue(1);
  }

  @Test
  @Tag("extended")
  void limitsHoldEvenIfTheCodeCatchesEverything() throws StorageException {
    cluster.start();
    String large = "x".repeat(900_000);
    for (int i = 0; i < 21; i++) {
      String prefix = "small/" + i + "/";
      String key = "large/" + i % 5;
      cluster.run(state -> putMany(state, prefix, 500, 0));
      if (i < 5) {
        cluster.run(state -> putMany(state, key, 1, large));
      }
    }
    Map<String, Function<State, Object>> excesses =
        Map.of(
            "1000 lookups",
                state ->
                    Stream.generate(() -> state.get("k", Long.class)).allMatch(Optional::isEmpty),
            "10000 keys read", state -> state.scan("small/", Long.class).size(),
            "4194304 bytes read", state -> state.scan("large/", String.class).size(),
            "512 keys written", state -> putMany(state, "new/", 513, 0),
            "1048576 bytes written", state -> putMany(state, "new/", 2, large),
            "32768 bytes in its result", state -> "x".repeat(32_767));

    for (Map.Entry<String, Function<State, Object>> excess : excesses.entrySet()) {
      Reply reply = cluster.run(state -> swallowing(() -> excess.getValue().apply(state)));
      assertRefused(reply, Refusal.COMMAND_LIMIT, excess.getKey());
    }
    assertThat(cluster.read(view -> view.scan("new/", Long.class))).isEqualTo("{}");
    assertThat(
            cluster.read(
                view -> swallowing(() -> view.scan("", "large/9", 10_000, Long.class).size())))
        .isEqualTo("10000");
    assertThat(cluster.read(view -> view.scan("large/", "", 4, String.class).size()))
        .isEqualTo("4");
    cluster.assertMembersAgree();
  }

  private static Object swallowing(Supplier<Object> code) {
    try {
      return code.get();
    } catch (Throwable swallowed) {
      return "swallowed";
    }
  }

  @Test
  void keysAndAnEscapedStateAreChecked() throws StorageException {
    cluster.start();
    AtomicReference<State> escaped = new AtomicReference<>();
    cluster.run(state -> escaped.getAndSet(state) == null && false);

    assertThatThrownBy(() -> escaped.get().put("k", 1))
        .hasMessageContaining("only during the call");
    assertRefused(cluster.run(state -> add(state, "")), Refusal.COMMAND_REFUSED, "key: empty");
    assertRefused(
        cluster.run(state -> add(state, "é".repeat(513))), Refusal.COMMAND_REFUSED, "1026 bytes");
    assertRefused(cluster.run(state -> add(state, "\ud800")), Refusal.COMMAND_REFUSED, "surrogate");
    assertRefused(
        cluster.call(cluster.query(view -> add((State) view, "n"))),
        Refusal.COMMAND_REFUSED,
        "ClassCastException");
  }

  @Test
  void timeIsTheLeadersAndNeverGoesBack() throws StorageException {
    cluster.start();
    engines.leader().clockAheadMillis = 60_000;
    engines.ticks(10);
    Request now = cluster.define("now", state -> state.now().toEpochMilli());
    Request dice = cluster.define("dice", state -> state.random().nextLong());

    String ahead = result(cluster.call(now));

    assertThat(Long.parseLong(ahead)).isEqualTo(engines.nowMillis() + 60_000);
    assertThat(result(engines.call(engines.follower(), now))).isEqualTo(ahead);
    cluster.call(new Request.TransferLeader("m" + engines.follower().id));
    assertThat(result(cluster.call(now))).isEqualTo(ahead);
    assertThat(result(cluster.call(dice))).isNotEqualTo(result(cluster.call(dice)));
    cluster.assertMembersAgree();
  }

  @Test
  void commandsInFlightStayWithinTheQuotaAndDeletionsPassIt() throws StorageException {
    engines.quotaBytes = 100_000;
    cluster.start().call(command("add", null));
    Request grow =
        cluster.define(
            "grow", state -> putMany(state, "k" + add(state, "n") + "/", 1, "x".repeat(10_000)));

    List<Long> calls = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      calls.add(engines.ask(engines.leader(), grow, 7_000));
    }
    engines.ticks(5);

    assertThat(calls.stream().map(engines::reply).filter(Reply.Done.class::isInstance)).hasSize(9);
    assertRefused(engines.reply(calls.get(29)), Refusal.SPACE_EXCEEDED, "quota");
    cluster.run(
        state -> {
          state.scan("k", String.class).keySet().forEach(state::delete);
          return null;
        });
    assertThat(cluster.call(grow)).isInstanceOf(Reply.Done.class);
  }

  @Test
  void othersCannotWriteItsKeys() throws StorageException {
    cluster.start().call(command("add", null));
    Bytes key = Bytes.utf8(MachineCluster.TYPE.keyPrefix() + "n");
    Op put = Op.Put.of(key, Bytes.utf8("9"), 0);

    for (Op op :
        List.of(
            put,
            Op.Put.of(new MachineKeys("other").version(1), Bytes.EMPTY, 0),
            new Op.Txn(
                List.of(), List.of(), List.of(new Op.Txn(List.of(), List.of(put), List.of()))),
            new Op.DeleteRange(KeyRange.of(key), false),
            new Op.DeleteRange(KeyRange.prefix(Bytes.utf8("balsa/")), false),
            new Op.DeleteRange(KeyRange.ALL, false))) {
      assertRefused(
          cluster.call(new Request.Write(op)), Refusal.PERMISSION_DENIED, "submit a command");
    }
    Op beside = new Op.DeleteRange(KeyRange.prefix(Bytes.utf8("balsa/lock/")), false);
    assertThat(cluster.call(new Request.Write(beside))).isInstanceOf(Reply.Done.class);
    assertThat(result(cluster.call(command("add", null)))).isEqualTo("2");
  }

  @Test
  void aCommandNeedsWriteAccessToItsKeysAndAQueryReadAccess() throws StorageException {
    cluster.start().call(command("add", null));
    KeyRange keys = new MachineKeys(NAME).all();
    for (AuthCommand change :
        List.of(
            new AuthCommand.UserAdd("root", "h", false),
            new AuthCommand.UserGrantRole("root", "root"),
            new AuthCommand.UserAdd("reader", "h", false),
            new AuthCommand.UserAdd("writer", "h", false),
            new AuthCommand.RoleAdd("read"),
            new AuthCommand.RoleAdd("write"),
            new AuthCommand.UserGrantRole("reader", "read"),
            new AuthCommand.UserGrantRole("writer", "write"),
            new AuthCommand.RoleGrant("read", new Permission(Permission.Type.READ, keys)),
            new AuthCommand.RoleGrant("write", new Permission(Permission.Type.WRITE, keys)),
            new AuthCommand.Enable())) {
      cluster.call(new Request.Auth(change));
    }
    EngineMember member = engines.leader();
    Credentials reader = Credentials.connected("reader");
    Credentials writer = Credentials.connected("writer");
    Request query = cluster.query(view -> view.get("n", Long.class).orElseThrow());

    assertThat(result(engines.call(member, command("add", null), writer))).isEqualTo("2");
    assertRefused(
        engines.call(member, command("add", null), reader), Refusal.PERMISSION_DENIED, "denied");
    assertThat(result(engines.call(member, query, reader))).isEqualTo("2");
    assertRefused(engines.call(member, query, writer), Refusal.PERMISSION_DENIED, "denied");
    assertRefused(
        engines.call(member, new Request.MachineRemove(NAME), writer),
        Refusal.PERMISSION_DENIED,
        "denied");
    assertRefused(
        engines.call(member, new Request.MachineUnpark(NAME, Bytes.utf8("t"), true), writer),
        Refusal.PERMISSION_DENIED,
        "denied");
    assertRefused(engines.call(member, command("add", null)), Refusal.NO_CREDENTIALS, "user");
  }
}
