package io.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.Output;
import io.balsa.kit.Subprocess;
import io.vertx.core.Vertx;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("extended")
class LostThreadTest {
  // The manifest of the server's jar has this option too. Without it, Java warns about Netty.
  private static final String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

  @Test
  void anErrorThatEndsAThreadEndsTheProcessWithALineThatSaysWhy() throws Exception {
    assertThat(processWhoseThreadThrows("memory"))
        .isEqualTo(
            "1 balsa: out of memory: raise -Xmx, or lower --quota-backend-bytes and"
                + " --history-bytes");
    assertThat(processWhoseThreadThrows("class"))
        .isEqualTo("1 balsa: thread loop ended: java.lang.NoClassDefFoundError: a/B");
  }

  @Test
  void alsoWhereVertxCatchesIt() throws Exception {
    assertThat(processWhoseEventLoopThrows("Java heap space")).startsWith("1 balsa: out of memory");
    assertThat(processWhoseEventLoopThrows("Cannot reserve 9 bytes of direct buffer memory"))
        .as("that ends a connection")
        .startsWith("0 ");
  }

  @Test
  void anExceptionDoesNot() throws Exception {
    assertThat(processWhoseThreadThrows("other"))
        .isEqualTo("0 balsa: thread loop ended: java.lang.IllegalStateException: odd");
  }

  private static String processWhoseThreadThrows(String what)
      throws IOException, InterruptedException {
    return run(Thrower.class, what);
  }

  private static String processWhoseEventLoopThrows(String lack)
      throws IOException, InterruptedException {
    return run(LoopThrower.class, lack);
  }

  private static String run(Class<?> main, String what) {
    Output ended =
        Subprocess.run(
            Subprocess.java("-XX:TieredStopAtLevel=1", NATIVE_ACCESS, main.getName(), what)
                .redirectErrorStream(true));
    return ended.exitCode() + " " + ended.out().strip();
  }

  /** Lacks what its argument names on an event loop. */
  static final class LoopThrower {
    private LoopThrower() {}

    public static void main(String[] args) {
      LostThread lostThread = new LostThread(LoggerFactory.getLogger("test"));
      Vertx vertx = Vertx.vertx().exceptionHandler(lostThread::caught);
      vertx.runOnContext(
          none -> {
            vertx.runOnContext(next -> vertx.close());
            throw new OutOfMemoryError(args[0]);
          });
    }
  }

  /** Lets a thread end by what its argument names, and waits for it. */
  static final class Thrower {
    private Thrower() {}

    public static void main(String[] args) throws InterruptedException {
      Thread.setDefaultUncaughtExceptionHandler(new LostThread(LoggerFactory.getLogger("test")));
      Thread thread =
          new Thread(
              () -> {
                switch (args[0]) {
                  case "memory" -> throw new OutOfMemoryError("Java heap space");
                  case "class" -> throw new NoClassDefFoundError("a/B");
                  default -> throw new IllegalStateException("odd");
                }
              },
              "loop");
      thread.start();
      thread.join();
    }
  }
}
