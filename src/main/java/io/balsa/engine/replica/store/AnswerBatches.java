package io.balsa.engine.replica.store;

import io.balsa.data.Refusal;
import io.balsa.engine.Outbox;
import io.balsa.engine.replica.replication.Caller;
import io.balsa.engine.replica.state.ReplicaPart;
import io.balsa.engine.request.Answers;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.WatchEvent;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the answers and events of one turn: one message for each address. */
public final class AnswerBatches implements ReplicaPart {
  private record Batch(List<Answers.Answer> answers, List<WatchEvent> events) {}

  // The refusals that are the cluster's fault, not the client's.
  private static final Set<Refusal> FAILURES =
      EnumSet.of(
          Refusal.TOO_MANY_REQUESTS,
          Refusal.SPACE_EXCEEDED,
          Refusal.DISK_FULL,
          Refusal.VALUE_CORRUPT,
          Refusal.DIVERGED,
          Refusal.NO_LEADER,
          Refusal.TIMEOUT,
          Refusal.STOPPING);

  // A watch reports all of these refusals as an unavailable member.
  private static final Set<Refusal> OUTAGES =
      EnumSet.of(Refusal.DIVERGED, Refusal.NO_LEADER, Refusal.TIMEOUT, Refusal.STOPPING);

  private final Map<String, Batch> batches = new LinkedHashMap<>();
  private long failures;

  public void answer(Caller caller, Reply reply) {
    if (reply instanceof Reply.Refused refused && FAILURES.contains(refused.refusal())) {
      failures++;
    }
    batch(caller.address()).answers().add(new Answers.Answer(caller.number(), reply));
  }

  /** Refuses a request; a client that opens a watch learns it as the end of that watch. */
  public void refuse(ClientRequest asked, Reply.Refused refused) {
    if (asked.request() instanceof Request.WatchOpen open) {
      Refusal code = OUTAGES.contains(refused.refusal()) ? null : refused.refusal();
      event(asked.caller().address(), new WatchEvent.Ended(open.watch(), refused.detail(), code));
    } else {
      answer(asked.caller(), refused);
    }
  }

  public void event(String address, WatchEvent event) {
    batch(address).events().add(event);
  }

  private Batch batch(String address) {
    return batches.computeIfAbsent(
        address, none -> new Batch(new ArrayList<>(), new ArrayList<>()));
  }

  public void send(Answers.Header header, int writeShare, Outbox out) {
    if (!batches.isEmpty()) {
      batches.forEach(
          (address, batch) ->
              out.toClient(
                  address, new Answers(header, batch.answers(), batch.events(), writeShare)));
      batches.clear();
    }
  }

  /** See {@link Reply.Counters#requestsFailed}. */
  public long failures() {
    return failures;
  }

  @Override
  public void clientGone(String address) {
    batches.remove(address);
  }
}
