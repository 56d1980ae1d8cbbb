package io.balsa.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.disk.ValueOptions;
import io.balsa.engine.machine.MachineCode;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.kit.Seed;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.OpResult;
import io.balsa.storage.file.StorageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Three engines with a machine whose commands name a script of the test. */
final class MachineCluster {
  static final String NAME = "scripted";
  static final MachineType<String, String> TYPE = MachineType.of(NAME, String.class, String.class);
  static final long SESSION = 7;

  final EngineCluster engines = new EngineCluster(Seed.of(MachineCluster.class));
  private final Map<String, Function<State, Object>> commands = new HashMap<>();
  private final Map<String, Function<View, Object>> queries = new HashMap<>();

  /** Its command "version" returns the version. */
  final class Scripted implements Machine<String, String> {
    private final int version;

    Scripted(int version) {
      this.version = version;
    }

    @Override
    public MachineType<String, String> type() {
      return TYPE;
    }

    @Override
    public String apply(String command, State state) {
      return String.valueOf(
          command.equals("version") ? version : commands.get(command).apply(state));
    }

    @Override
    public String query(String query, View view) {
      return String.valueOf(queries.get(query).apply(view));
    }

    @Override
    public int version() {
      return version;
    }
  }

  MachineCluster() {
    engines.valueOptions = new ValueOptions(0, 64 << 10, 1 << 20, 0, 1 << 20); // No cache.
    define("add", state -> add(state, "n"));
  }

  static long add(State state, String key) {
    long sum = state.get(key, Long.class).orElse(0L) + 1;
    state.put(key, sum);
    return sum;
  }

  /** For the next start of a member. */
  void install(long member, int... versions) {
    List<Scripted> all = IntStream.of(versions).mapToObj(Scripted::new).toList();
    engines.machines.put(member, new MachineCode(all, Set.of()));
  }

  /** With version 1 on the members that have nothing installed, and with a session. */
  MachineCluster start() throws StorageException {
    LongStream.rangeClosed(1, 3)
        .filter(id -> !engines.machines.containsKey(id))
        .forEach(id -> install(id, 1));
    engines.founders(3);
    call(new Request.Change(new Command.LeaseGrant(SESSION, 1_000_000)));
    return this;
  }

  void restart(long member) throws StorageException {
    engines.members.get(member).crash(0);
    engines.members.get(member).start();
  }

  /** Returns the command that runs the script. */
  Request.MachineCommand define(String name, Function<State, Object> script) {
    commands.put(name, script);
    return command(name, null);
  }

  static Request.MachineCommand command(String name, Once once) {
    return new Request.MachineCommand(NAME, Bytes.wrap(TYPE.codec().encode(name)), once);
  }

  Reply run(Function<State, Object> script) throws StorageException {
    return call(define("command " + commands.size(), script));
  }

  Request.MachineQuery query(Function<View, Object> script) {
    String name = "query " + queries.size();
    queries.put(name, script);
    return new Request.MachineQuery(NAME, Bytes.wrap(TYPE.codec().encode(name)));
  }

  /** The result of a query at a follower. */
  String read(Function<View, Object> script) throws StorageException {
    return result(engines.call(engines.follower(), query(script)));
  }

  Reply call(Request request) throws StorageException {
    return engines.call(engines.leader(), request);
  }

  Reply.MemberStatus status(EngineMember member) throws StorageException {
    return ((Reply.Status) engines.call(member, new Request.Status())).status();
  }

  /** The machine as a member lists it. */
  Reply.Machine listed(EngineMember member) throws StorageException {
    return ((Reply.Machines) engines.call(member, new Request.MachineList())).machines().get(0);
  }

  /** The value of "n". */
  String count() throws StorageException {
    return read(view -> view.get("n", Long.class).orElse(0L));
  }

  void schedule(String name, int seconds, String command) throws StorageException {
    result(
        run(
            state -> {
              state.schedule(name, Duration.ofSeconds(seconds), command);
              return null;
            }));
  }

  void assertMembersAgree() throws StorageException {
    engines.ticks(30);
    Set<Long> hashes = new HashSet<>();
    for (EngineMember member : engines.members.values()) {
      hashes.add(status(member).stateHash());
    }
    assertThat(hashes).hasSize(1);
  }

  static String result(Reply reply) {
    assertThat(reply).isInstanceOf(Reply.Done.class);
    Bytes value = ((OpResult.Answered) ((Reply.Done) reply).result()).value();
    return TYPE.codec().decode(value.toArray(), String.class);
  }

  static void assertRefused(Reply reply, Refusal refusal, String detail) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.Refused.class,
            refused -> {
              assertThat(refused.refusal()).as(refused.detail()).isEqualTo(refusal);
              assertThat(refused.detail()).contains(detail);
              assertThat(refused.unknown()).isFalse();
            });
  }
}
