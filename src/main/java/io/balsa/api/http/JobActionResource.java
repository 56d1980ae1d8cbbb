package io.balsa.api.http;

import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.RefusedException;
import io.balsa.client.job.JobAction;
import io.balsa.client.job.JobKeys;
import io.balsa.client.job.JobState;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Bytes;
import io.balsa.data.Names;
import io.balsa.data.Refusal;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Compare;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.OpResult;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Serves the HTTP routes with which an operator runs, pauses or resumes a scheduled job.
 *
 * <p>A job's state is stored in ordinary keys. Each request reads those keys and then updates the
 * job's {@code control} key with a compare-and-set, retrying after a conflict. Both steps run with
 * the permissions of the request's user.
 */
final class JobActionResource {
  private static final List<String> PARAMETERS = List.of("name", "timeoutMs");
  private static final List<String> RUN_PARAMETERS =
      List.of("name", "again", "lastDone", "timeoutMs");

  private final Exchange exchange;
  private final JobAction action;
  private final String name;
  private final long deadlineNanos;
  private int retries = JobAction.RETRIES_MAX;

  private JobActionResource(Exchange exchange, Query query, JobAction action) {
    this.exchange = exchange;
    this.action = action;
    this.name = query.has("name") ? query.text("name") : "";
    if (!Names.isName(name)) {
      throw ProblemException.invalid(
          "name: found " + Problem.quote(name) + ", expected " + Names.RULE);
    }
    long millis = query.timeoutMillis(exchange.loop().options().timeouts().requestMillis());
    this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
  }

  static void run(Exchange exchange) {
    Query query = exchange.query(RUN_PARAMETERS);
    Long lastDone = query.has("lastDone") ? time(query.text("lastDone")) : null;
    new JobActionResource(
            exchange, query, new JobAction.RunNow(query.flag("again", false), lastDone))
        .read();
  }

  static void pause(Exchange exchange) {
    new JobActionResource(exchange, exchange.query(PARAMETERS), new JobAction.Pause()).read();
  }

  static void resume(Exchange exchange) {
    new JobActionResource(exchange, exchange.query(PARAMETERS), new JobAction.Resume()).read();
  }

  private static Long time(String text) {
    return JobAction.parseTime(text)
        .orElseThrow(
            () ->
                ProblemException.invalid(
                    "lastDone: found "
                        + Problem.quote(text)
                        + ", expected "
                        + JobAction.TIME_RULE));
  }

  private Bytes key(String suffix) {
    return Bytes.utf8(RecipeKeys.job(name) + suffix);
  }

  private void read() {
    List<Op> gets =
        List.of(
            get(JobKeys.DONE),
            get(JobKeys.RECORD),
            Op.Range.of(KeyRange.prefix(key(JobKeys.LOCK)), 0, JobState.LOCK_KEYS_MAX, true),
            get(JobKeys.CONTROL));
    call(
        new Request.Read(new Op.Txn(List.of(), gets, List.of()), false),
        read ->
            write(
                new JobState(
                    0,
                    item(read, 0),
                    item(read, 1),
                    JobState.holderOf(items(read, 2)),
                    item(read, 3))));
  }

  private Op get(String suffix) {
    return Op.Range.of(KeyRange.of(key(suffix)), 0, 1, false);
  }

  private static KeyValue item(Reply.Done read, int index) {
    return items(read, index).stream().findFirst().orElse(null);
  }

  private static List<KeyValue> items(Reply.Done read, int index) {
    OpResult.Ranged found = (OpResult.Ranged) ((OpResult.Txn) read.result()).results().get(index);
    return found.items().stream()
        .map(item -> GroupedRead.toClientKeyValue(item, JobsResource.VALUE_BYTES_MAX))
        .toList();
  }

  private void write(JobState state) {
    if (!state.exists()) {
      exchange.refuse(
          Problem.of(Refusal.KEY_NOT_FOUND, "the cluster has no job " + Problem.quote(name)));
      return;
    }
    try {
      Bytes control =
          Bytes.utf8(action.applyTo(state, System.currentTimeMillis()).toJson().encode());
      Compare unchanged =
          new Compare(
              KeyRange.of(key(JobKeys.CONTROL)),
              Compare.Target.MOD_REVISION,
              Compare.Operator.EQUAL,
              Bytes.EMPTY,
              state.controlKey() == null ? 0 : state.controlKey().modRevision());
      Op put = Op.Put.of(key(JobKeys.CONTROL), control, 0);
      call(
          new Request.Write(new Op.Txn(List.of(unchanged), List.of(put), List.of()), null),
          reply -> written(reply, state));
    } catch (RefusedException e) {
      refuse(e);
    }
  }

  private void written(Reply.Done reply, JobState before) {
    if (((OpResult.Txn) reply.result()).succeeded()) {
      JobKeys.logCommand(name, action, before);
      JsonReply.send(
          exchange,
          reply,
          List.of(
              json -> {
                json.object();
                json.number("revision", reply.revision());
                json.endObject();
              }));
    } else if (retries-- > 0) {
      read();
    } else {
      refuse(JobAction.contended());
    }
  }

  private void refuse(RefusedException why) {
    exchange.refuse(
        Problem.of(
            why.kind().equals(ErrorKinds.CONFLICT) ? Refusal.CONFLICT : Refusal.INVALID,
            why.getMessage()));
  }

  private void call(Request request, Consumer<Reply.Done> then) {
    exchange.call(
        request,
        Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())),
        Reply.Done.class,
        then);
  }
}
