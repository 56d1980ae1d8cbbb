package io.balsa.jdk;

import static io.balsa.jdk.Stores.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.Tally;
import io.balsa.threads.OwnThreads;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Tests that Balsa's threads inherit the caller's class loader, but no thread-local value. */
class InheritedValuesTest {
  @Test
  void noThreadOfAMemberOrClientInheritsTheCallersUser() {
    List<Throwable> inheritances = new CopyOnWriteArrayList<>();
    InheritableThreadLocal<String> user =
        new InheritableThreadLocal<>() {
          @Override
          protected String childValue(String value) {
            inheritances.add(new Throwable("a new thread inherits " + value));
            return value;
          }
        };
    MemberSettings settings =
        new MemberSettings().listenClientUrls("http://127.0.0.1:0").addMachine(new Tally());

    user.set("alice");
    try (BalsaMember member = BalsaMember.startTemporary(settings);
        BalsaStore client = BalsaStore.connect(Stores.url(member))) {
      useEveryPool(member);
      useEveryPool(client);
    } finally {
      user.remove();
    }

    assertThat(inheritances).isEmpty();
  }

  /** Lets the current thread make the pools grow, as a request's thread can. */
  private static void useEveryPool(BalsaStore store) {
    store.machine(Tally.TYPE).submit(2L);
    done(store.lock("l").callAsync(_ -> store.putAsync("k", "v")));
    Subscription watch = store.watch(Watch.key("k"), _ -> {});
    watch.close();
    done(watch.ended().thenRun(() -> {}));
    CompletableFuture<Void> ran = new CompletableFuture<>();
    try (Routine _ =
        store.election("e", Duration.ofHours(1)).whileLeading("me", _ -> ran.complete(null))) {
      done(ran);
    }
    BalsaStore session = store.exactlyOnce(Duration.ofHours(1));
    done(session.closeAsync());
  }

  @Test
  void aThreadKeepsTheContextClassLoader() throws IOException {
    Thread caller = Thread.currentThread();
    ClassLoader before = caller.getContextClassLoader();
    try (URLClassLoader application = new URLClassLoader(new URL[0], before)) {
      caller.setContextClassLoader(application);

      assertThat(OwnThreads.daemon("t", () -> {}).getContextClassLoader()).isSameAs(application);
    } finally {
      caller.setContextClassLoader(before);
    }
  }
}
