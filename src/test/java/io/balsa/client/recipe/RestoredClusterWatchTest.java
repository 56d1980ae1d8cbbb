package io.balsa.client.recipe;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.kit.Ports;
import io.balsa.kit.TempVertx;
import io.balsa.kit.TestMember;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches whose cluster begins anew at the same address, with less than they have seen. */
class RestoredClusterWatchTest {
  @TempDir private Path directory;
  @TempVertx private Vertx vertx;
  private final String url = Ports.freeUrl();

  private Balsa start(String data) throws Exception {
    return await(
        Balsa.start(
            vertx,
            TestMember.options(directory.resolve(data))
                .setEventBus("local")
                .setListenClientUrls(List.of(url))));
  }

  @Test
  void endOverTheNetworkAndOverTheEventBus() throws Exception {
    Balsa before = start("before");
    List<WatchStream> streams = new ArrayList<>();
    List<Promise<Throwable>> ends = new ArrayList<>();
    for (BalsaClient client :
        List.of(
            BalsaClient.create(vertx, new BalsaClientOptions().setEndpoints(List.of(url))),
            BalsaClient.onEventBus(vertx, 5_000))) {
      WatchStream stream = await(client.watch(WatchOptions.ofPrefix("a")));
      Promise<Throwable> end = Promise.promise();
      stream.exceptionHandler(end::complete).handler(event -> {});
      streams.add(stream);
      ends.add(end);
    }
    for (int i = 0; i < 10; i++) {
      await(before.client().put("a" + i, Buffer.buffer("1")));
    }
    until("all is seen", () -> streams.stream().allMatch(stream -> stream.resumeFrom() == 12));

    await(before.stop());
    await(start("after").client().put("a", Buffer.buffer("not seen")));

    for (Promise<Throwable> end : ends) {
      RefusedException why = (RefusedException) await(end.future());
      assertThat(why.kind()).isEqualTo("compacted");
      assertThat(why)
          .hasMessageMatching(
              "revision 12 is in the future: the cluster is at [12]. Was it restored\\?");
    }
  }
}
