package io.balsa.bus;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.data.Bytes;
import io.balsa.data.Refusal;
import io.balsa.engine.ReplicaInput;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Call;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.auth.Credentials;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaProxyTest {
  private static final String REPLICA = "replica";
  private static final String CLIENT = "client";

  private final List<Call> handedOver = new ArrayList<>();
  private final List<Reply> replies = new ArrayList<>();
  private final List<WatchEvent> events = new ArrayList<>();
  private long nowMillis;
  private long number;
  private final ReplicaProxy replicaProxy =
      new ReplicaProxy(REPLICA, this::sent, () -> nowMillis * 1_000_000, 10_000, reason -> null);

  private void sent(String address, Object value) {
    if (address.equals(REPLICA)) {
      handedOver.addAll(((ReplicaInput.Calls) value).calls());
    } else {
      ((Answers) value).answers().forEach(answer -> replies.add(answer.reply()));
      events.addAll(((Answers) value).events());
    }
  }

  private void call(Request request, long timeoutMillis) {
    call(new Call(++number, timeoutMillis, request));
  }

  private void call(Call call) {
    replicaProxy.submit(new ReplicaInput.Calls(CLIENT, List.of(call)));
  }

  private static Request put(int valueBytes) {
    Bytes value = Bytes.utf8("v".repeat(valueBytes));
    return new Request.Write(Op.Put.of(Bytes.utf8("k"), value, 0));
  }

  private static Request watch(long watch) {
    return new Request.WatchOpen(
        watch, new KeyRange(Bytes.utf8("k"), KeyRange.SINGLE), 0, false, 1);
  }

  private void pass(long millis) {
    nowMillis += millis;
    replicaProxy.tick();
  }

  @Test
  void handsCallsOverInOrderWithTheRestOfTheirTime() {
    call(put(1), 1_000);
    call(put(1), 5_000);
    pass(400);

    replicaProxy.startForwarding();
    call(put(1), 70);

    assertThat(handedOver).extracting(Call::number).containsExactly(1L, 2L, 3L);
    assertThat(handedOver).extracting(Call::timeoutMillis).containsExactly(600L, 4_600L, 70L);
    assertThat(replies).isEmpty();
  }

  @Test
  void refusesAtTheDeadlineWithTheNewestReasonAndNeverHandsThatCallOver() {
    call(put(1), 1_000);
    pass(999);
    assertThat(replies).isEmpty();
    replicaProxy.startQueueing("two more instances are needed");
    nowMillis++;

    replicaProxy.startForwarding();

    assertThat(replies)
        .containsExactly(
            new Reply.Refused(Refusal.NO_LEADER, false, "two more instances are needed"));
    assertThat(handedOver).isEmpty();
  }

  @Test
  void refusesCallsBeyondItsMemoryUntilOthersHaveExpired() {
    call(put(6_000), 1_000);
    call(put(6_000), 9_000);
    pass(1_000);
    call(put(6_000), 9_000);

    replicaProxy.startForwarding();

    assertThat(replies)
        .extracting(reply -> ((Reply.Refused) reply).refusal())
        .containsExactly(Refusal.TOO_MANY_REQUESTS, Refusal.NO_LEADER);
    assertThat(handedOver).extracting(Call::number).containsExactly(3L);
  }

  @Test
  void keepsTheCreditOfAWatchAndDropsOneThatWasClosed() {
    call(watch(1), 0);
    call(watch(2), 0);
    call(new Request.WatchCredit(1, 30), 0);
    call(new Request.WatchCredit(1, 12), 0);
    call(new Request.WatchClose(2), 0);

    replicaProxy.startForwarding();

    assertThat(handedOver)
        .extracting(Call::request)
        .containsExactly(watch(1), new Request.WatchCredit(1, 42));
  }

  @Test
  void endsAWatchThatWaitsTooLongSoThatItsClientCanResumeIt() {
    replicaProxy.startQueueing("no peer answers");
    call(watch(1), 0);

    pass(3_000);

    assertThat(events).containsExactly(new WatchEvent.Ended(1, "no peer answers"));
  }

  @Test
  void dropsTheCallsOfAClientThatIsGone() {
    call(put(1), 1_000);

    replicaProxy.submit(new ReplicaInput.ClientGone(CLIENT));
    replicaProxy.startForwarding();

    assertThat(handedOver).isEmpty();
  }

  @Test
  void grantsTheRightsOfRootOnlyToThisProcess() {
    replicaProxy.startQueueing("joining");

    call(new Call(1, 1_000, new Request.RootCheck(), Credentials.NOBODY));
    call(new Call(2, 1_000, new Request.RootCheck(), Credentials.TRUSTED));

    assertThat(replies)
        .containsExactly(new Reply.Refused(Refusal.NO_LEADER, "joining"), new Reply.Permitted());
  }

  @Test
  void refusesEverythingForGoodOnceStopped() {
    call(put(1), 1_000);

    replicaProxy.stop();
    replicaProxy.startQueueing("joining");
    replicaProxy.startForwarding();
    call(put(1), 1_000);

    assertThat(replies)
        .hasSize(2)
        .containsOnly(new Reply.Refused(Refusal.STOPPING, false, "the member is stopping"));
    assertThat(handedOver).isEmpty();
  }
}
