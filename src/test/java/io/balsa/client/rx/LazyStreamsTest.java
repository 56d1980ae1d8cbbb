package io.balsa.client.rx;

import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;

import io.balsa.client.WatchEvent;
import io.balsa.client.WatchOptions;
import io.balsa.client.WatchStream;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import io.balsa.rxjava3.client.BalsaClient;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.subscribers.TestSubscriber;
import io.vertx.core.Promise;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A lazy watch or mirror exists in the member only while it has a subscriber. */
class LazyStreamsTest {
  private static final int DISPOSALS = 100;

  @TempMember private static TestMember member;

  private static List<Flowable<WatchEvent>> streams(ClientKind kind) {
    BalsaClient client = kind.connect(member);
    WatchOptions options = WatchOptions.ofPrefix(kind + "/");
    return List.of(client.rxWatchEvents(options), client.rxMirror(options));
  }

  @ParameterizedTest
  @EnumSource
  void eachSubscriberHasItsOwnStreamAndDemand(ClientKind kind) {
    for (Flowable<WatchEvent> stream : streams(kind)) {
      TestSubscriber<WatchEvent> eager = stream.test();
      TestSubscriber<WatchEvent> slow = stream.test(0);
      until("both watch", () -> Leftovers.watches(member) == 2);

      await(member.client().put(kind + "/a", "1"));
      await(member.client().delete(kind + "/a"));
      until("the eager subscriber has both changes", () -> eager.values().size() == 2);
      slow.assertEmpty().requestMore(1);
      until("the slow subscriber has one change", () -> !slow.values().isEmpty());

      slow.assertValuesOnly(eager.values().get(0)).cancel();
      eager.cancel();
      Leftovers.awaitNone(member);
    }
  }

  @ParameterizedTest
  @EnumSource
  void disposalWhileAStreamOpensLeavesNoWatch(ClientKind kind) {
    for (Flowable<WatchEvent> stream : streams(kind)) {
      for (int i = 0; i < DISPOSALS; i++) {
        TestSubscriber<WatchEvent> subscriber = stream.test();
        for (int roundTrips = i % 4; roundTrips > 0; roundTrips--) {
          await(member.client().get("any"));
        }
        subscriber.cancel();
        subscriber.assertEmpty();
      }
    }

    Leftovers.awaitNone(member);
  }

  @Test
  void aWatchThatArrivesAfterTheDisposalIsClosed() {
    WatchStream watch = await(member.client().watch(WatchOptions.ofKey("k")));
    Promise<WatchStream> opening = Promise.promise();
    TestSubscriber<WatchEvent> subscriber = RxStream.watchFlowable(opening::future).test();

    subscriber.cancel();
    opening.complete(watch);

    Leftovers.awaitNone(member);
    subscriber.assertEmpty();
  }
}
