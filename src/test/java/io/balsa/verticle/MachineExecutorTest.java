package io.balsa.verticle;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.MachineClient;
import io.balsa.kit.Await;
import io.balsa.kit.StalledChannel;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.balsa.machine.Machine;
import io.balsa.machine.MachineType;
import io.balsa.machine.State;
import io.balsa.machine.View;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.UncheckedIOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application's code in a real member: where it runs, and what goes on beside it. */
class MachineExecutorTest {
  private static final MachineType<String, String> TYPE =
      MachineType.of("gate", String.class, String.class);

  @TempVertx Vertx vertx;
  @TempDir Path directory;
  private final Semaphore entered = new Semaphore(0);
  private final Semaphore gate = new Semaphore(0);
  private final StalledChannel channel = new StalledChannel();
  private TestMember member;
  private MachineClient<String, String> machine;

  /** Waits at the gate if it is told to, and answers with its thread. */
  private final class Gate implements Machine<String, String> {
    @Override
    public MachineType<String, String> type() {
      return TYPE;
    }

    @Override
    public String apply(String command, State state) {
      state.put("last", command);
      return query(command, state);
    }

    @Override
    public String query(String query, View view) {
      if (query.equals("wait")) {
        entered.release();
        gate.acquireUninterruptibly();
      }
      if (query.equals("read")) {
        try {
          channel.read();
        } catch (AsynchronousCloseException e) {
          throw new UncheckedIOException(e);
        }
      }
      boolean isOwnThread = Vertx.currentContext() == null && Thread.currentThread().isDaemon();
      return view.get("last", String.class).orElse("") + " " + isOwnThread;
    }
  }

  @BeforeEach
  void start() {
    member = TestMember.start(vertx, TestMember.small(directory).addMachine(new Gate()));
    machine = member.client().machine(TYPE);
    await(machine.submit("first"));
  }

  @AfterEach
  void open() {
    gate.release(100);
    channel.respond();
  }

  @Test
  void aSlowCommandHoldsUpNoWriteOrRead() {
    Future<String> slow = machine.submit("wait");
    Await.until(entered::tryAcquire);

    await(member.client().put("k", "v"));
    assertThat(await(member.client().get(TYPE.keyPrefix() + "last")).text()).isEqualTo("\"first\"");
    assertThat(await(machine.query("last"))).isEqualTo("first true");

    gate.release();
    assertThat(await(slow)).isEqualTo("wait true");
  }

  @Test
  void aSlowQueryKeepsItsViewWhileCommandsGoOn() {
    Future<String> slow = machine.query("wait");
    Await.until(entered::tryAcquire);

    assertThat(await(machine.submit("second"))).isEqualTo("second true");
    gate.release();

    assertThat(await(slow)).isEqualTo("first true");
  }

  @Test
  @Tag("extended")
  void interruptingACommandInFileIoHoldsUpNeitherWritesNorTheStop() {
    machine.submit("read");
    Await.until(channel::isInterrupting);

    await(member.client().put("k", "v"));
    member.stop();
  }

  @Test
  void aMemberStopsWhileItsCommandDoesNotReturn() {
    machine.submit("wait");
    Await.until(entered::tryAcquire);

    member.stop();
    gate.release();

    TestMember again = TestMember.start(vertx, member.options());
    assertThat(await(again.client().machine(TYPE).query("last"))).isEqualTo("first true");
  }
}
