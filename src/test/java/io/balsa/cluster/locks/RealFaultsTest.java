package io.balsa.cluster.locks;

import static io.balsa.cluster.locks.CommandedInstance.Command.AWAIT_CANCELLATION;
import static io.balsa.cluster.locks.CommandedInstance.Command.AWAIT_LEADERSHIP;
import static io.balsa.cluster.locks.CommandedInstance.Command.AWAIT_LOSS;
import static io.balsa.cluster.locks.CommandedInstance.Command.FENCED_WRITE;
import static io.balsa.cluster.locks.CommandedInstance.Command.GET;
import static io.balsa.cluster.locks.CommandedInstance.Command.IS_CURRENT;
import static io.balsa.cluster.locks.CommandedInstance.Command.IS_HELD;
import static io.balsa.cluster.locks.CommandedInstance.Command.LEAD;
import static io.balsa.cluster.locks.CommandedInstance.Command.LEADER;
import static io.balsa.cluster.locks.CommandedInstance.Command.LOCK;
import static io.balsa.cluster.locks.CommandedInstance.Command.MIRROR;
import static io.balsa.cluster.locks.CommandedInstance.Command.PUT;
import static io.balsa.cluster.locks.CommandedInstance.Command.SHED_LOCK;
import static io.balsa.cluster.locks.CommandedInstance.Command.TRY_LOCK;
import static io.balsa.kit.Await.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cluster.Servers;
import io.balsa.cluster.Signals;
import io.balsa.cluster.locks.CommandedInstance.Command;
import io.balsa.jdk.BalsaStore;
import io.balsa.jdk.TestStore;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Plays each kind of fault on a {@link TestStore} and on real processes, and compares what the
 * application's instances see.
 */
@Tag("slow")
class RealFaultsTest {
  private static final String PEER = "peer";

  @RegisterExtension final Servers servers = new Servers();

  @Test
  void aCrashLooksLikeAKilledProcess() {
    List<String> seen =
        seenInBoth(
            clientsOfAServer(),
            world -> {
              world.ask("a", LOCK, SHED_LOCK, LEAD, AWAIT_LEADERSHIP);
              world.ask("b", LEAD, TRY_LOCK, LEADER);
              world.crash("a");
              world.ask("b", LOCK, AWAIT_LEADERSHIP, LEADER, SHED_LOCK);
            });

    assertThat(seen).endsWith("b LEADER b", "b SHED_LOCK false");
  }

  @Test
  void aPauseLooksLikeAFrozenProcess() {
    List<String> seen =
        seenInBoth(
            clientsOfAServer(),
            world -> {
              world.ask("a", LOCK, FENCED_WRITE, LEAD, AWAIT_LEADERSHIP);
              world.ask("b", LEAD, TRY_LOCK);
              world.pause("a");
              world.ask("b", LOCK, FENCED_WRITE, AWAIT_LEADERSHIP);
              world.resume("a");
              world.ask("a", IS_HELD, AWAIT_LOSS, AWAIT_CANCELLATION, FENCED_WRITE, GET, LEADER);
            });

    assertThat(seen)
        .contains("a AWAIT_LOSS OutcomeUnknownException lease-lost", "a FENCED_WRITE false");
  }

  @Test
  void anOutageLooksLikeALostQuorum() {
    List<String> seen =
        seenInBoth(
            embeddedMembers(),
            world -> {
              world.ask("a", MIRROR, LOCK, SHED_LOCK, LEAD, AWAIT_LEADERSHIP);
              world.beginOutage();
              world.ask("a", AWAIT_LOSS, AWAIT_CANCELLATION, PUT, GET, TRY_LOCK, IS_CURRENT);
              world.endOutage();
              world.ask("a", GET, PUT, FENCED_WRITE, LOCK, SHED_LOCK);
            });

    assertThat(seen).contains("a PUT RefusedException no-leader", "a PUT true");
  }

  private World clientsOfAServer() {
    String url = servers.cluster(1).endpoints().getFirst().base().toString();
    return new Processes(_ -> List.of(url));
  }

  /**
   * Instance a needs its peer for a quorum. A remote client would not do: it repeats a refused
   * write until its deadline, so the outcome of its last attempt may be unknown.
   */
  private World embeddedMembers() {
    Map<String, String> urls = Map.of("a", Ports.freeUrl(), PEER, Ports.freeUrl());
    String founders = "a=" + urls.get("a") + "," + PEER + "=" + urls.get(PEER);
    Processes processes =
        new Processes(
            name ->
                List.of(servers.directory().resolve(name).toString(), urls.get(name), founders));
    processes.endOutage();
    return processes;
  }

  private List<String> seenInBoth(World real, Consumer<World> story) {
    World onTestStore = new OnTestStore();
    story.accept(onTestStore);
    story.accept(real);
    assertThat(onTestStore.seen).containsExactlyElementsOf(real.seen);
    return real.seen;
  }

  private abstract static class World {
    private final List<String> seen = new ArrayList<>();

    /** Starts the instance at its first command. */
    final void ask(String instance, Command... commands) {
      for (Command command : commands) {
        String answer =
            CompletableFuture.supplyAsync(
                    () -> answer(instance, command), Thread::startVirtualThread)
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
        seen.add(instance + " " + command + " " + answer);
      }
    }

    abstract String answer(String instance, Command command);

    abstract void crash(String instance);

    abstract void pause(String instance);

    abstract void resume(String instance);

    /** Begins an outage that will outlast a TTL. */
    abstract void beginOutage();

    abstract void endOutage();
  }

  private final class OnTestStore extends World {
    private final TestStore store = servers.closeLater(TestStore.start(Instant.EPOCH));
    private final Map<String, BalsaStore> stores = new HashMap<>();
    private final Map<String, CommandedInstance> instances = new HashMap<>();

    @Override
    String answer(String instance, Command command) {
      BalsaStore balsa = stores.computeIfAbsent(instance, store::connect);
      return instances
          .computeIfAbsent(instance, name -> new CommandedInstance(balsa, name))
          .answer(command);
    }

    @Override
    void crash(String instance) {
      store.crash(stores.get(instance));
    }

    @Override
    void pause(String instance) {
      store.pause(stores.get(instance));
    }

    @Override
    void resume(String instance) {
      store.resume(stores.get(instance));
    }

    @Override
    void beginOutage() {
      store.beginOutage();
      store.advance(CommandedInstance.TTL);
    }

    @Override
    void endOutage() {
      store.endOutage();
    }
  }

  private final class Processes extends World {
    private final Function<String, List<String>> arguments;
    private final Map<String, Process> processes = new HashMap<>();

    Processes(Function<String, List<String>> arguments) {
      this.arguments = arguments;
    }

    @Override
    String answer(String instance, Command command) {
      Process process = processes.computeIfAbsent(instance, this::start);
      new PrintWriter(process.outputWriter(UTF_8), true).println(command);
      return process
          .inputReader(UTF_8)
          .lines()
          .filter(line -> line.startsWith(CommandedInstance.ANSWER))
          .findFirst()
          .orElseThrow()
          .substring(CommandedInstance.ANSWER.length());
    }

    private Process start(String name) {
      ProcessBuilder builder =
          Subprocess.java("-XX:TieredStopAtLevel=1", CommandedInstance.class.getName(), name)
              .redirectError(
                  Redirect.appendTo(servers.directory().resolve(name + ".log").toFile()));
      builder.command().addAll(arguments.apply(name));
      try {
        Files.createDirectories(servers.directory());
        Process process = builder.start();
        servers.closeLater(() -> process.destroyForcibly().waitFor());
        return process;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    void crash(String instance) {
      processes.remove(instance).destroyForcibly().onExit().join();
    }

    @Override
    void pause(String instance) {
      Signals.send(processes.get(instance), "STOP");
    }

    @Override
    void resume(String instance) {
      Signals.send(processes.get(instance), "CONT");
    }

    @Override
    void beginOutage() {
      crash(PEER);
    }

    @Override
    void endOutage() {
      processes.put(PEER, start(PEER));
      until("there is a quorum", () -> answer("a", GET).equals("none"));
    }
  }
}
