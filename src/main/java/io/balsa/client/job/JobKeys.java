package io.balsa.client.job;

import io.balsa.client.Condition;
import io.balsa.client.JobInfo;
import io.balsa.client.KeyValue;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.core.ClientErrors;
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

/** Reads and writes the keys of one job. Every write is safe to repeat. */
public final class JobKeys {
  static final String LOCK = "lock/";
  static final String DONE = "done";
  static final String RECORD = "record";

  private final Channel channel;
  private final String name;
  private final String prefix;

  /** Refuses an invalid name. */
  public JobKeys(Channel channel, String name) {
    this.channel = channel;
    this.name = name;
    this.prefix = RecipeKeys.job(name);
  }

  /** As {@link io.balsa.client.BalsaClient#jobs}. */
  public static Future<List<JobInfo>> list(Channel channel) {
    return readAll(channel, RecipeKeys.JOBS)
        .map(keys -> JobReport.of(keys, channel.scheduler().wallMillis()));
  }

  /** As {@link io.balsa.client.Job#info}. */
  public Future<JobInfo> info() {
    return readAll(channel, prefix)
        .map(keys -> JobReport.of(name, keys, channel.scheduler().wallMillis()));
  }

  private static Future<List<KeyValue>> readAll(Channel channel, String prefix) {
    RangeOptions all =
        new RangeOptions().setPrefix(Buffer.buffer(prefix)).setLimit(RangeOptions.LIMIT_MAX);
    PageReader pages =
        new PageReader((page, bytes) -> channel.send(LinkCalls.range(page, bytes)), all);
    return readOn(pages, new ArrayList<>());
  }

  private static Future<List<KeyValue>> readOn(PageReader pages, List<KeyValue> keys) {
    return pages
        .next()
        .compose(
            page -> {
              keys.addAll(page.items());
              return page.next() == null ? Future.succeededFuture(keys) : readOn(pages, keys);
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

  /** Reads the keys. Unless it is needed, a record that the user may not read counts as none. */
  public Future<JobState> read(boolean needsRecord) {
    Txn released =
        new Txn().then(Operation.get(doneKey())).then(Operation.getPrefix(lockPrefix(), 1));
    return read(new Txn(released).then(Operation.get(prefix + RECORD)))
        .recover(
            failure ->
                ClientErrors.isDenied(failure) && !needsRecord
                    ? read(released)
                    : Future.failedFuture(failure));
  }

  private Future<JobState> read(Txn txn) {
    return channel
        .send(LinkCalls.txn(txn))
        .map(read -> new JobState(read.revision(), item(read, 0), item(read, 2), item(read, 1)));
  }

  private static KeyValue item(TxnResult read, int index) {
    List<KeyValue> items =
        index < read.results().size() ? read.results().get(index).items() : List.of();
    return items.isEmpty() ? null : items.get(0);
  }

  /** Writes the record, unless it has changed since it was read. */
  public Future<Boolean> replace(JobState read, JobRecord record) {
    return write(new Txn().when(unchanged(read)), null, record);
  }

  /**
   * Records the start of a run, and gives whether the store has it. A delayed copy of this write
   * cannot undo the record of the end.
   */
  public Future<Boolean> begin(Condition held, JobState read, JobRecord begun) {
    return write(new Txn().when(held).when(unchanged(read)), null, begun)
        .compose(
            isWritten ->
                isWritten
                    ? Future.succeededFuture(true)
                    : read(true).map(now -> now.record().token() == begun.token()));
  }

  private Condition unchanged(JobState read) {
    String key = prefix + RECORD;
    return read.recordKey() == null
        ? Condition.missing(key)
        : Condition.modRevisionIs(key, read.recordKey().modRevision());
  }

  /**
   * Gives whether the condition held.
   *
   * @param done null to leave that key as it is
   * @param record likewise
   */
  public Future<Boolean> write(Condition condition, Long done, JobRecord record) {
    return write(new Txn().when(condition), done, record);
  }

  private Future<Boolean> write(Txn txn, Long done, JobRecord record) {
    if (done != null) {
      txn.then(Operation.put(doneKey(), Instant.ofEpochMilli(done).toString()));
    }
    if (record != null) {
      txn.then(Operation.put(prefix + RECORD, record.toJson()));
    }
    return channel.sendPlain(LinkCalls.txn(txn).as(Effect.LEASE)).map(TxnResult::succeeded);
  }
}
