package io.balsa.client.job;

import io.balsa.client.Condition;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.ClientErrors;
import io.balsa.client.core.Deadline;
import io.balsa.client.link.Channel;
import io.balsa.client.link.Effect;
import io.balsa.client.link.LinkCalls;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.client.watch.PageReader;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the keys below {@code balsa/job/NAME/}, in which the cluster stores the state of
 * one periodic job. Every write that a run makes is idempotent, so it can be retried when its
 * outcome is unknown.
 */
public final class JobKeys {
  private static final Logger LOG = LoggerFactory.getLogger(JobKeys.class);

  public static final String LOCK = "lock/";
  public static final String DONE = "done";
  public static final String RECORD = "record";
  public static final String CONTROL = "control";

  /** How long a client waits before it retries a request for which its user lacked permission. */
  public static final long DENIAL_MILLIS = 600_000;

  private final Channel channel;
  private final String name;
  private final String prefix;

  /** Creates the accessor, or throws a {@code RefusedException} if the job's name is invalid. */
  public JobKeys(Channel channel, String name) {
    this.channel = channel;
    this.name = name;
    this.prefix = RecipeKeys.job(name);
  }

  /** Reads a report for every job; see {@link io.balsa.client.BalsaClient#jobs}. */
  public static Future<List<JobReport>> list(Channel channel) {
    return readAll(channel, RecipeKeys.JOBS)
        .map(keys -> JobReport.of(keys, channel.scheduler().wallMillis()));
  }

  /** Reads the report for this job; see {@link io.balsa.client.JobHandle#info}. */
  public Future<JobReport> report() {
    return readAll(channel, prefix)
        .map(keys -> JobReport.of(name, keys, channel.scheduler().wallMillis()))
        .recover(this::explainDenial);
  }

  private static Future<List<KeyValue>> readAll(Channel channel, String prefix) {
    RangeOptions all = new RangeOptions().setPrefix(Buffer.buffer(prefix));
    return readRemainingPages(new PageReader(channel, all), new ArrayList<>());
  }

  private static Future<List<KeyValue>> readRemainingPages(PageReader pages, List<KeyValue> keys) {
    return pages
        .next()
        .compose(
            page -> {
              keys.addAll(page.items());
              return page.next() == null
                  ? Future.succeededFuture(keys)
                  : readRemainingPages(pages, keys);
            });
  }

  public String name() {
    return name;
  }

  public String prefix() {
    return prefix;
  }

  public String lockPrefix() {
    return prefix + LOCK;
  }

  public String doneKey() {
    return prefix + DONE;
  }

  public String controlKey() {
    return prefix + CONTROL;
  }

  /**
   * Reads the job's keys at one revision. The user must be allowed to read all of them, because a
   * job that cannot see the key {@code control} would run while it is paused.
   */
  public Future<JobState> read() {
    return read(Deadline.NEVER);
  }

  /**
   * Applies an operator's command. It refuses a run of a job that has no keys and that this client
   * does not schedule, because a run of a misspelt name would never happen.
   */
  Future<Void> apply(JobAction action, boolean isKnownHere) {
    boolean mustExist = action instanceof JobAction.RunNow && !isKnownHere;
    return apply(action, mustExist, channel.writeDeadline(), JobAction.RETRIES_MAX)
        .recover(this::explainDenial);
  }

  private Future<Void> apply(JobAction action, boolean mustExist, Deadline deadline, int retries) {
    return read(deadline)
        .compose(
            state ->
                mustExist && !state.exists()
                    ? Future.failedFuture(ClientErrors.noJob(name))
                    : tryApply(action, state, deadline))
        .compose(
            isWritten -> {
              if (isWritten) {
                return Future.succeededFuture();
              }
              return retries == 0
                  ? Future.failedFuture(JobAction.contended())
                  : apply(action, mustExist, deadline, retries - 1);
            });
  }

  /** Returns false if another command has changed the key {@code control} since it was read. */
  private Future<Boolean> tryApply(JobAction action, JobState state, Deadline deadline) {
    JobControl control = action.applyTo(state, channel.scheduler().wallMillis());
    Txn txn =
        new Txn()
            .when(unchanged(controlKey(), state.controlKey()))
            .then(Operation.put(controlKey(), control.toJson()));
    return channel
        .send(LinkCalls.txn(txn).until(deadline))
        .map(
            written -> {
              if (written.succeeded()) {
                logCommand(name, action, state);
              }
              return written.succeeded();
            });
  }

  /** Logs a command that has been stored, given the job's state before the command. */
  public static void logCommand(String name, JobAction action, JobState state) {
    if (state.wasScheduled()) {
      LOG.info("stored a command for a job job={} command={}", name, action.name());
    } else {
      // The command is not refused, because a program may pause a job before its first deployment.
      LOG.warn(
          "stored a command for a job that no instance has scheduled; check the name job={} command={}",
          name,
          action.name());
    }
  }

  /**
   * Returns a failed future. A permission error is extended with the prefix that the user needs.
   */
  public <T> Future<T> explainDenial(Throwable failure) {
    return Future.failedFuture(ClientErrors.explainDenial(failure, prefix));
  }

  private Future<JobState> read(Deadline deadline) {
    Txn txn =
        new Txn()
            .then(Operation.get(doneKey()))
            .then(Operation.getPrefix(lockPrefix(), JobState.LOCK_KEYS_MAX))
            .then(Operation.get(prefix + RECORD))
            .then(Operation.get(controlKey()));
    return channel
        .send(LinkCalls.txn(txn).until(deadline))
        .map(
            read ->
                new JobState(
                    read.revision(),
                    item(read, 0),
                    item(read, 2),
                    JobState.holderOf(read.results().get(1).items()),
                    item(read, 3)));
  }

  private static KeyValue item(TxnResult read, int index) {
    List<KeyValue> items = read.results().get(index).items();
    return items.isEmpty() ? null : items.get(0);
  }

  /** Writes the record, unless it has changed since it was read. */
  public Future<Boolean> replace(JobState read, JobRecord record) {
    return write(new Txn().when(unchanged(read)), null, record);
  }

  /**
   * Records the start of a run, and returns whether the start is stored. The write is conditional,
   * so a delayed duplicate cannot overwrite the record of the run's end.
   */
  public Future<Boolean> begin(Condition held, JobState read, JobRecord begun) {
    Txn txn =
        new Txn()
            .when(held)
            .when(unchanged(read))
            // No run may begin after an operator has paused the job.
            .when(unchanged(controlKey(), read.controlKey()));
    return write(txn, null, begun)
        .compose(
            isWritten ->
                isWritten
                    ? Future.succeededFuture(true)
                    : read().map(now -> now.record().token() == begun.token()));
  }

  private Condition unchanged(JobState read) {
    return unchanged(prefix + RECORD, read.recordKey());
  }

  private static Condition unchanged(String key, KeyValue read) {
    return read == null ? Condition.missing(key) : Condition.modRevisionIs(key, read.modRevision());
  }

  /**
   * Writes the given keys if the condition holds, and returns whether it held.
   *
   * @param done the start of the done period, or null to leave that key unchanged
   * @param record the new record
   */
  public Future<Boolean> write(Condition condition, Long done, JobRecord record) {
    return write(new Txn().when(condition), done, record);
  }

  private Future<Boolean> write(Txn txn, Long done, JobRecord record) {
    if (done != null) {
      txn.then(Operation.put(doneKey(), Instant.ofEpochMilli(done).toString()));
    }
    txn.then(Operation.put(prefix + RECORD, record.toJson()));
    return channel.sendPlain(LinkCalls.txn(txn).as(Effect.LEASE)).map(TxnResult::succeeded);
  }
}
