package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import io.balsa.data.Text;
import io.balsa.engine.request.Reply;
import io.balsa.engine.request.Request;
import io.balsa.mvcc.command.Command;
import io.balsa.mvcc.command.KeyRange;
import io.balsa.mvcc.command.Once;
import io.balsa.mvcc.command.Op;
import io.balsa.mvcc.command.Ops;
import io.balsa.mvcc.command.WatchedKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads what a client asks by a {@link RequestKind}, whichever way it came. Every rule that does
 * not depend on the store is checked here.
 */
public final class Requests {
  /** How many items a page has where the client does not say. */
  public static final int LIMIT = 100;

  /** The most items that a query or a transaction may request for a page. */
  public static final int LIMIT_MAX = 1_000;

  private static final int URLS_MAX = 16;
  private static final List<String> CONSISTENCIES = List.of("linearizable", "serializable");
  private static final List<String> WAIT_ENDS = List.of("first", "held", "known", "gone");

  private Requests() {}

  /**
   * What a member takes.
   *
   * @param valueBytesMax of all values of a request together
   * @param txnOpsMax of each list of a transaction
   */
  public record Limits(int valueBytesMax, int txnOpsMax) {
    void checkValueBytes(long bytes) {
      checkBytes("value", bytes);
    }

    private void checkBytes(String what, long bytes) {
      if (bytes > valueBytesMax) {
        throw new ProblemException(
            Problem.tooLarge(
                Text.format(
                    "%s: %d bytes, expected at most %d in one request",
                    what, bytes, valueBytesMax)));
      }
    }
  }

  /**
   * A request that was read.
   *
   * @param answer writes the reply as one document, in pieces
   */
  public record Asked(Request request, Function<Reply, List<Consumer<JsonWriter>>> answer) {
    /** Writes the reply at once. */
    public void write(Reply reply, JsonWriter json) {
      answer.apply(reply).forEach(part -> part.accept(json));
    }
  }

  /**
   * Reads a request. The caller ends the fields.
   *
   * @param once the name of the write, null for none; it has no effect where nothing is written
   * @throws ProblemException if the request breaks a rule
   */
  public static Asked read(RequestKind kind, Fields fields, Once once, Limits limits) {
    return switch (kind) {
      case PUT -> {
        Op.Put put = put(fields);
        limits.checkValueBytes(put.value().length());
        yield new Asked(new Request.Write(put, fields.onlyIf(), once), ReplyJson::put);
      }
      case GET -> {
        Bytes key = key(fields);
        boolean isSerializable = isSerializable(fields);
        Op range = Op.Range.of(KeyRange.of(key), revision(fields), 1, false);
        yield new Asked(new Request.Read(range, isSerializable), ReplyJson::found);
      }
      case DELETE -> {
        Op delete = new Op.DeleteRange(KeyRange.of(key(fields)), false);
        yield new Asked(new Request.Write(delete, fields.onlyIf(), once), ReplyJson::deleted);
      }
      case DELETE_PREFIX -> {
        Op delete = new Op.DeleteRange(writablePrefix(fields), false);
        yield new Asked(new Request.Write(delete, once), ReplyJson::deleted);
      }
      case RANGE -> range(page(fields));
      case TXN -> {
        Op.Txn txn = TxnJson.read(fields, limits);
        yield new Asked(
            Ops.isReadOnly(txn) ? new Request.Read(txn, false) : new Request.Write(txn, once),
            ReplyJson::txn);
      }
      case ADD -> {
        Op add =
            Op.Put.adding(
                key(fields),
                fields.number("delta", Long.MIN_VALUE, Long.MAX_VALUE),
                fields.flag("stopAtZero", false));
        yield new Asked(new Request.Write(add, once), ReplyJson::added);
      }
      case COMPACT ->
          change(
              new Command.Compact(fields.number("revision", 1, Long.MAX_VALUE)),
              ReplyJson::compacted);
      case LEASES -> new Asked(new Request.LeaseList(), ReplyJson::leases);
      case LEASE_GRANT ->
          change(
              new Command.LeaseGrant(
                  0,
                  fields.number("ttlSeconds", 1, Command.LeaseGrant.TTL_SECONDS_MAX),
                  fields.number("emptySeconds", 1, Command.LeaseGrant.TTL_SECONDS_MAX, 0)),
              ReplyJson::lease);
      case LEASE_GET -> new Asked(new Request.LeaseGet(fields.id("id")), ReplyJson::lease);
      case LEASE_KEEP_ALIVE ->
          change(new Command.LeaseKeepAlive(fields.id("id")), ReplyJson::lease);
      case LEASE_REVOKE -> change(new Command.LeaseRevoke(fields.id("id")), ReplyJson::leaseEnded);
      case LOCK_WAIT -> new Asked(lockWait(fields), ReplyJson::lockPlace);
      case LOCK_OLDEST -> oldest(prefix(fields), revision(fields));
      case WHO_AM_I -> new Asked(new Request.WhoAmI(), ReplyJson::identity);
      case COMMAND, QUERY -> machineCall(kind, fields, once, limits);
      case MACHINES -> new Asked(new Request.MachineList(), ReplyJson::machines);
      case TIMER_RETRY, TIMER_DROP ->
          new Asked(
              new Request.MachineUnpark(
                  machine(fields), timer(fields), kind == RequestKind.TIMER_RETRY),
              ReplyJson::revision);
      case MACHINE_REMOVE ->
          new Asked(new Request.MachineRemove(machine(fields)), ReplyJson::deleted);
      case MEMBERS -> new Asked(new Request.MemberList(), ReplyJson::members);
      case MEMBER_ADD ->
          new Asked(
              new Request.MemberAdd(
                  name(fields.text("name"), "name"),
                  peerUrls(fields),
                  fields.flag("learner", true)),
              ReplyJson::members);
      case MEMBER_PROMOTE ->
          new Asked(new Request.MemberPromote(member(fields, "id")), ReplyJson::members);
      case MEMBER_DEMOTE ->
          new Asked(
              new Request.MemberDemote(
                  member(fields, "id"),
                  fields.has("successor") ? name(fields.text("successor"), "successor") : ""),
              ReplyJson::members);
      case MEMBER_REMOVE ->
          new Asked(
              new Request.MemberRemove(member(fields, "id"), fields.flag("force", false)),
              ReplyJson::members);
      case MOVE_LEADER ->
          new Asked(new Request.TransferLeader(member(fields, "member")), ReplyJson::members);
      case STATUS -> new Asked(new Request.Status(), ReplyJson::status);
    };
  }

  /** Whether a request is a write of keys, directly or through a machine's command. */
  public static boolean writesKeys(Request request) {
    return request instanceof Request.Write || request instanceof Request.MachineCommand;
  }

  /** The result has the form of the input: a JSON value, or base64, which keeps the exact bytes. */
  private static Asked machineCall(RequestKind kind, Fields fields, Once once, Limits limits) {
    String machine = machine(fields);
    String field = kind.busName();
    boolean isBase64 = fields.hasExactBytes(field);
    Bytes input = isBase64 ? fields.bytes(field) : fields.json(field);
    limits.checkBytes(field, input.length());
    return new Asked(
        machineCall(kind, machine, input, once), reply -> ReplyJson.result(reply, isBase64));
  }

  /** A command or a query, whose input the machine's codec will decode. */
  public static Request machineCall(RequestKind kind, String machine, Bytes input, Once once) {
    return kind == RequestKind.COMMAND
        ? new Request.MachineCommand(machine, input, once)
        : new Request.MachineQuery(machine, input);
  }

  /** Reads the name of a machine. */
  public static String machine(Fields fields) {
    return name(fields.text("machine"), "machine");
  }

  private static Bytes timer(Fields fields) {
    return Keys.key(Bytes.utf8(fields.text("timer")), "timer");
  }

  private static Asked change(Command command, Function<Reply, List<Consumer<JsonWriter>>> answer) {
    return new Asked(new Request.Change(command), answer);
  }

  /**
   * Reads a change of a member's peer URLs. It has no kind, because {@code /v1} has no route for
   * it.
   */
  public static Asked memberUpdate(Fields fields) {
    List<String> sorted = peerUrls(fields).stream().sorted().toList(); // As members report them.
    return new Asked(
        new Request.MemberUpdate(member(fields, "member"), sorted), ReplyJson::members);
  }

  /** The name of a member, or its id, which is a valid name too. */
  private static String member(Fields fields, String field) {
    return name(fields.text(field), "member");
  }

  private static String name(String name, String what) {
    if (!Names.isName(name)) {
      throw Fields.wrong(what, name, Names.RULE);
    }
    return name;
  }

  /** Normalized as in the members' own settings, so that equal addresses are equal texts. */
  private static List<String> peerUrls(Fields fields) {
    List<String> urls = new ArrayList<>();
    for (String text : fields.texts("peerUrls", URLS_MAX)) {
      String what = "peerUrls[" + urls.size() + "]";
      Endpoint url =
          Endpoint.parse(text).orElseThrow(() -> Fields.wrong(what, text, Endpoint.RULE));
      if (url.isWildcard()) {
        throw Fields.wrong(what, text, "an address that others can call");
      }
      urls.add(url.toString());
    }
    if (urls.isEmpty()) {
      throw ProblemException.invalid("peerUrls: empty, expected one URL or more");
    }
    return urls;
  }

  /**
   * Reads the request for a page of a range. The caller ends the fields.
   *
   * @throws ProblemException if the request breaks a rule
   */
  public static PageRead page(Fields fields) {
    Bytes prefix = prefix(fields);
    int limit = limit(fields);
    String after = fields.has("after") ? fields.text("after") : null;
    boolean keysOnly = fields.flag("keysOnly", false);
    boolean isSerializable = isSerializable(fields);
    RangePage page = RangePage.of(prefix, after, revision(fields));
    long maxBytes = fields.number(RangePage.MAX_BYTES, 1, Long.MAX_VALUE, Long.MAX_VALUE);
    return new PageRead(page, limit, maxBytes, keysOnly, isSerializable);
  }

  /** Returns the request for a page whose response is JSON. */
  public static Asked range(PageRead read) {
    return new Asked(
        read.request(), reply -> ReplyJson.page((Reply.Done) reply, read.page(), read.keysOnly()));
  }

  private static Request lockWait(Fields fields) {
    Bytes key = key(fields);
    int end = key.length();
    while (end > 0 && key.at(end - 1) != '/') {
      end--;
    }
    if (end == 0) {
      throw ProblemException.invalid("key: has no '/', expected the lock's name and a '/' first");
    }
    long createRevision = fields.number("createRevision", 1, Long.MAX_VALUE);
    String until = fields.has("until") ? fields.choice("until", WAIT_ENDS) : "first";
    return new Request.LockWait(
        key.slice(0, end),
        key,
        createRevision,
        Request.LockWait.Until.valueOf(until.toUpperCase(Locale.ROOT)),
        true);
  }

  private static Asked oldest(Bytes prefix, long revision) {
    return new Asked(
        new Request.Read(Op.Range.oldest(KeyRange.prefix(prefix), revision), false),
        reply -> ReplyJson.oldest((Reply.Done) reply, revision));
  }

  private static KeyRange writablePrefix(Fields fields) {
    Bytes prefix = prefix(fields);
    boolean all = fields.flag("all", false);
    if (prefix.isEmpty() && !all) {
      throw ProblemException.invalid("prefix: empty, expected all=true to delete every key");
    }
    if (!prefix.isEmpty() && all) {
      throw ProblemException.invalid("all: true, expected no prefix beside it");
    }
    return KeyRange.prefix(prefix);
  }

  /** Reads what a put writes. */
  static Op.Put put(Fields fields) {
    Bytes key = key(fields);
    Bytes value = fields.bytes("value");
    return Op.Put.of(key, value, lease(fields));
  }

  /** Reads the lease of a put; 0 for none. */
  public static long lease(Fields fields) {
    return fields.has("lease") ? fields.id("lease") : 0;
  }

  static Bytes key(Fields fields) {
    return Keys.key(fields.bytes("key"), fields.path("key"));
  }

  static Bytes prefix(Fields fields) {
    return fields.hasBytes("prefix")
        ? Keys.prefix(fields.bytes("prefix"), fields.path("prefix"))
        : Bytes.EMPTY;
  }

  static int limit(Fields fields) {
    return (int) fields.number("limit", 1, LIMIT_MAX, LIMIT);
  }

  /** The revision to read at; 0 for now. */
  private static long revision(Fields fields) {
    return fields.number("revision", 0, Long.MAX_VALUE, 0);
  }

  private static boolean isSerializable(Fields fields) {
    return fields.has("consistency")
        && fields.choice("consistency", CONSISTENCIES).equals("serializable");
  }

  /**
   * Reads which keys are watched.
   *
   * @return every key where no key, prefix or suffix is given
   */
  public static WatchedKeys watched(Fields fields) {
    if (fields.hasBytes("key") && fields.hasBytes("prefix")) {
      throw ProblemException.invalid("prefix and key: both given, expected one of them or none");
    }
    if (fields.hasBytes("key") && fields.hasBytes("suffix")) {
      throw ProblemException.invalid("suffix and key: both given, expected one of them or none");
    }
    return fields.hasBytes("key")
        ? WatchedKeys.of(KeyRange.of(key(fields)))
        : new WatchedKeys(KeyRange.prefix(prefix(fields)), suffix(fields));
  }

  private static Bytes suffix(Fields fields) {
    Bytes suffix = fields.hasBytes("suffix") ? fields.bytes("suffix") : Bytes.EMPTY;
    if (suffix.length() > Keys.BYTES_MAX) {
      throw ProblemException.invalid(
          fields.path("suffix")
              + ": "
              + suffix.length()
              + " bytes, expected at most "
              + Keys.BYTES_MAX);
    }
    return suffix;
  }
}
