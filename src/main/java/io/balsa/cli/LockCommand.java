package io.balsa.cli;

import io.balsa.client.Condition;
import io.balsa.client.ErrorKinds;
import io.balsa.client.KeyValue;
import io.balsa.client.LockOptions;
import io.balsa.client.Operation;
import io.balsa.client.RangeOptions;
import io.balsa.client.RefusedException;
import io.balsa.client.Txn;
import io.balsa.client.TxnResult;
import io.balsa.client.job.JobKeys;
import io.balsa.client.listing.LockKind;
import io.balsa.client.listing.LockReport;
import io.balsa.client.recipe.RecipeKeys;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code balsa lock}, which lists the holders and waiters of locks, semaphores and
 * elections, can force their release, and runs a command under a lock.
 */
@Command(
    name = "lock",
    description = "Run a command under a lock; list and break locks, semaphores and elections.")
final class LockCommand {
  private static final String NAME = "NAME";
  private static final String JSON = "--json";
  private static final String JSON_HELP = "Print JSON.";
  private static final String ELECTION = "--election";
  private static final String SEMAPHORE = "--semaphore";
  // The prefix of a job's lock. The lock named job/x is listed as job%2Fx, so the two differ.
  private static final String JOB = "job/";
  private static final String JOB_OPTION = "--job";
  private static final String JOB_HELP = "Use this job's lock, in place of NAME.";

  @Spec private CommandSpec spec;
  private final ClusterOptions options;
  private final Streams streams;

  LockCommand(ClusterOptions options, Streams streams) {
    this.options = options;
    this.streams = streams;
  }

  @Command(
      description = {
        "List the holders and waiters of all locks, or of one.",
        "Names are listed as they are stored: the lock orders/42 as orders%%2F42.",
        "A job's lock is listed as job/NAME, if the user may read it."
      })
  int list(
      @Parameters(paramLabel = NAME, arity = "0..1", description = "Name of a lock or a job.")
          String name,
      @Option(names = JOB_OPTION, paramLabel = "JOB", description = JOB_HELP) String job,
      @Option(names = ELECTION, description = "List elections instead.") boolean isElection,
      @Option(names = SEMAPHORE, description = "List semaphores instead.") boolean isSemaphore,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    Table table = new Table(NAME, "STATE", "TOKEN", "LEASE", "VALUE");
    JsonArray rows = new JsonArray();
    LockKind kind = kind(name, job, isElection, isSemaphore);
    try (Cluster cluster = options.open(spec)) {
      if (job == null && kind == LockKind.LOCK) {
        mentionOtherKinds(cluster, name);
      }
      (job == null ? locks(cluster, kind, name) : read(cluster, LockKind.JOB, job))
          .forEach(
              (lock, report) -> {
                report.holders().forEach(key -> addRow(table, rows, lock, "holds", key));
                report.waiters().forEach(key -> addRow(table, rows, lock, "waits", key));
              });
    }
    PrintWriter out = spec.commandLine().getOut();
    (json ? List.of(JsonObject.of("keys", rows).encode()) : table.lines()).forEach(out::println);
    return BalsaCommand.OK;
  }

  private static void addRow(Table table, JsonArray rows, String lock, String state, KeyValue key) {
    rows.add(describe(lock, key).put("state", state));
    table.row(
        SafeText.line(lock),
        state,
        Long.toString(key.createRevision()),
        Objects.toString(key.leaseId(), "-"),
        SafeText.line(key.text()));
  }

  /** Keeps an empty table from passing for "nothing is held". */
  private void mentionOtherKinds(Cluster cluster, String name) throws Exception {
    String stored = name == null ? "" : RecipeKeys.storedName(name) + "/";
    mention(cluster, RecipeKeys.ELECTIONS + stored, "elections; add " + ELECTION);
    mention(cluster, RecipeKeys.SEMAPHORES + stored, "semaphores; add " + SEMAPHORE);
    mention(cluster, RecipeKeys.PARTITIONS + stored, "partitions; run balsa partition list");
  }

  private void mention(Cluster cluster, String prefix, String advice) throws Exception {
    RangeOptions any =
        new RangeOptions().setPrefix(Buffer.buffer(prefix)).setLimit(1).setKeysOnly(true);
    if (ifPermitted(() -> cluster.read(() -> cluster.client().range(any)).count(), 0L) > 0) {
      spec.commandLine().getErr().println("balsa: this list leaves out " + advice);
    }
  }

  @Command(
      name = "break",
      description = {
        "Take a lock from its holder, and notify the holder. Asks for confirmation.",
        "NAME and job/NAME also mean a job's lock, if nobody holds a lock of that name."
      },
      footer = {"", Outcomes.HELP})
  int breakLock(
      @Parameters(paramLabel = NAME, arity = "0..1", description = "Name of the lock.") String name,
      @Option(names = JOB_OPTION, paramLabel = "JOB", description = JOB_HELP) String job,
      @Option(names = ELECTION, description = "Depose an election's leader.") boolean isElection,
      @Option(names = SEMAPHORE, description = "Take the oldest permit.") boolean isSemaphore,
      @Option(names = Confirmation.OPTION, description = Confirmation.HELP) boolean yes,
      @Option(names = JSON, description = JSON_HELP) boolean json)
      throws Exception {
    LockKind kind = kind(name, job, isElection, isSemaphore);
    String asked = nameOf(name, job);
    try (Cluster cluster = options.open(spec)) {
      Map<String, LockReport> found =
          job == null ? locks(cluster, kind, name) : read(cluster, LockKind.JOB, job);
      if (mayMeanJob(kind, name) && found.containsKey(RecipeKeys.storedName(name))) {
        throw CommandException.unmet(bothSpellings(name));
      }
      String lock =
          found.keySet().stream()
              .min(Comparator.comparing(each -> each.startsWith(JOB))) // A job's lock comes last.
              .orElseThrow(() -> CommandException.unmet("nobody holds " + SafeText.line(asked)));
      String shown = SafeText.line(lock);
      KeyValue holder = found.get(lock).holders().get(0);
      String who = SafeText.line(holder.text());
      if (!yes) {
        PrintWriter prompt = spec.commandLine().getErr(); // Standard output may be JSON.
        prompt.println(
            Text.format("%s holds %s, and may go on working beside its successor.", who, shown));
        Confirmation.require(streams, prompt);
      }
      Txn txn =
          new Txn()
              .when(Condition.createRevisionIs(holder.keyText(), holder.createRevision()))
              .then(Operation.delete(holder.keyText()));
      TxnResult done = cluster.write(() -> cluster.client().txn(txn));
      if (!done.succeeded()) {
        throw CommandException.unmet(Text.format("%s no longer holds %s", who, shown));
      }
      Outcomes.print(
          spec, json, describe(lock, holder), Text.format("%s taken from %s", shown, who));
    }
    return BalsaCommand.OK;
  }

  @Command(
      customSynopsis = "balsa lock run [OPTIONS] (NAME | --job JOB) -- COMMAND...",
      description = {
        "Run a command while holding the lock that Java's lock(NAME) takes, or a job's lock.",
        "The command gets the fencing token in "
            + LockedCommand.TOKEN_VARIABLE
            + ". It is killed if the lock is lost."
      },
      footer = {
        "",
        "Exit codes: the command's; 75 held by others, 69 cluster unavailable, 76 lost."
      })
  int run(
      @Parameters(paramLabel = "WORD", hidden = true) List<String> words,
      @Option(names = JOB_OPTION, paramLabel = "JOB", description = JOB_HELP) String job,
      @Option(
              names = "--wait",
              paramLabel = "SECONDS",
              description = "Longest wait for the lock, such as 0 or 5m. Default: no limit.")
          String wait,
      @Option(
              names = "--ttl",
              paramLabel = "SECONDS",
              description = "How long the lock outlives a killed balsa. Default: 10.")
          String ttl)
      throws Exception {
    List<String> arguments = spec.commandLine().getParseResult().originalArgs();
    int start = arguments.indexOf("--") + 1;
    List<String> command = arguments.subList(start, arguments.size());
    if (start == 0 || command.isEmpty() || words.size() > command.size() + 1) {
      throw usage(
          "expected one lock, then --, then the command, as in: lock run backup -- ./backup.sh");
    }
    requireUnchanged(command);
    String prefix = prefixOf(words.size() > command.size() ? words.get(0) : null, job);
    LockOptions how = new LockOptions();
    if (ttl != null) {
      how.setTtlSeconds(LeaseCommand.seconds("--ttl", ttl));
    }
    boolean mayWait = wait == null || !wait.matches("0s?");
    if (wait != null && mayWait) {
      how.setWaitMillis(TimeUnit.SECONDS.toMillis(LeaseCommand.seconds("--wait", wait)));
    }
    try (Cluster cluster = options.open(spec)) {
      return new LockedCommand(cluster, prefix, how, command, spec.commandLine().getErr())
          .run(mayWait);
    }
  }

  private String prefixOf(String name, String job) {
    String asked = nameOf(name, job);
    if (mayMeanJob(LockKind.LOCK, name)) {
      throw usage(bothSpellings(asked));
    }
    try {
      return job == null ? RecipeKeys.lock(name) : RecipeKeys.job(job) + JobKeys.LOCK;
    } catch (RefusedException invalid) {
      throw usage(SafeText.line(invalid.getMessage()));
    }
  }

  private void requireUnchanged(List<String> command) {
    Optional<String> changed = TypedArguments.firstChangedForChild(command);
    if (changed.isPresent()) {
      String advice =
          TypedArguments.CHARSET.equals(StandardCharsets.UTF_8)
              ? "pass it in an environment variable"
              : "set LC_ALL=C.UTF-8";
      throw usage(
          Text.format(
              "the argument %s cannot be passed on unchanged in this locale (%s): %s",
              SafeText.line(changed.get()), TypedArguments.CHARSET, advice));
    }
  }

  // ---- Names

  /** Returns the lock's name as a list shows it. Exactly one of the two must be given. */
  private String nameOf(String name, String job) {
    if ((name == null) == (job == null)) {
      throw usage("expected either a lock's NAME or " + JOB_OPTION + " JOB");
    }
    return job == null ? name : JOB + job;
  }

  private static boolean mayMeanJob(LockKind kind, String name) {
    return kind == LockKind.LOCK && name != null && name.startsWith(JOB);
  }

  private static String bothSpellings(String name) {
    return Text.format(
        "%s is ambiguous: write %s %s for the job's lock, or %s for the lock of that name",
        SafeText.line(name),
        JOB_OPTION,
        SafeText.line(name.substring(JOB.length())),
        RecipeKeys.storedName(name));
  }

  private ParameterException usage(String problem) {
    CommandSpec running = spec.commandLine().getParseResult().subcommand().commandSpec();
    return new ParameterException(running.commandLine(), problem);
  }

  private LockKind kind(String name, String job, boolean isElection, boolean isSemaphore) {
    if (isElection && isSemaphore) {
      throw usage(ELECTION + " cannot be combined with " + SEMAPHORE);
    }
    if (job != null && (name != null || isElection || isSemaphore)) {
      throw usage(JOB_OPTION + " cannot be combined with a NAME, " + ELECTION + " or " + SEMAPHORE);
    }
    return isElection ? LockKind.ELECTION : isSemaphore ? LockKind.SEMAPHORE : LockKind.LOCK;
  }

  private static JsonObject describe(String name, KeyValue key) {
    return JsonObject.of(
        "name", name, "token", key.createRevision(), "lease", key.leaseId(), "value", key.text());
  }

  /**
   * Returns the locks by the name that the list shows. Job locks are included with the plain locks.
   *
   * @param name the lock's name, or null for all locks
   */
  private static Map<String, LockReport> locks(Cluster cluster, LockKind kind, String name)
      throws Exception {
    boolean hasJobs = kind == LockKind.LOCK;
    String stored = name == null ? null : RecipeKeys.storedName(name);
    if (mayMeanJob(kind, name)) {
      Map<String, LockReport> both = read(cluster, LockKind.JOB, name.substring(JOB.length()));
      both.putAll(ifPermitted(() -> read(cluster, kind, stored), Map.of()));
      return both;
    }
    Map<String, LockReport> locks = read(cluster, kind, stored);
    if (name != null && locks.isEmpty() && (!name.equals(stored) || name.contains("\\"))) {
      // The list also prints names that the mapping does not find: SafeText escapes invisible
      // characters, and an HTTP client may have put an unescaped name into its key.
      locks.putAll(ifPermitted(() -> read(cluster, kind, null), Map.of()));
      locks.keySet().removeIf(lock -> !lock.equals(name) && !SafeText.line(lock).equals(name));
    }
    if (hasJobs && (name == null || Names.isName(name))) {
      locks.putAll(ifPermitted(() -> read(cluster, LockKind.JOB, name), Map.of()));
    }
    return locks;
  }

  /** Returns what a search finds, or {@code nothing} if the user may not read its keys. */
  private static <T> T ifPermitted(Callable<T> search, T nothing) throws Exception {
    try {
      return search.call();
    } catch (CommandException e) {
      if (!e.is(ErrorKinds.PERMISSION_DENIED)) {
        throw e;
      }
      return nothing;
    }
  }

  /**
   * Reads the locks of one kind, and returns them by the name that the list shows.
   *
   * @param stored a lock's stored name, or null for all locks
   */
  private static Map<String, LockReport> read(Cluster cluster, LockKind kind, String stored)
      throws CommandException, InterruptedException {
    List<KeyValue> keys = new ArrayList<>();
    String prefix = stored == null ? kind.prefix() : kind.prefix(stored);
    cluster.follow(cluster.client().scan(prefix), false, keys::add);
    Map<String, LockReport> locks = new TreeMap<>();
    for (LockReport lock : LockReport.of(kind, keys)) {
      locks.put((kind == LockKind.JOB ? JOB : "") + lock.storedName(), lock);
    }
    return locks;
  }
}
