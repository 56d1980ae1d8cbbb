package io.balsa.protocol;

import io.balsa.data.Bytes;
import io.balsa.data.Decimals;
import io.balsa.data.Version;
import io.balsa.engine.request.Reply;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Writes the answer to each {@link RequestKind}. A document is a list of pieces. */
public final class ReplyJson {
  private ReplyJson() {}

  /** The new revision and version of the key. */
  public static List<Consumer<JsonWriter>> put(Reply reply) {
    OpResult.Put put = (OpResult.Put) ((Reply.Done) reply).result();
    return one(
        json -> {
          json.number("revision", put.revision());
          json.number("version", put.version());
        });
  }

  static List<Consumer<JsonWriter>> added(Reply reply) {
    return one(
        json -> {
          json.number("revision", ((Reply.Done) reply).revision());
          json.number("previous", previousNumber(reply));
        });
  }

  /** The number before an addition. */
  public static long previousNumber(Reply reply) {
    return Decimals.parse(((OpResult.Answered) ((Reply.Done) reply).result()).value())
        .orElseThrow();
  }

  static List<Consumer<JsonWriter>> deleted(Reply reply) {
    Reply.Done done = (Reply.Done) reply;
    return one(
        json -> {
          json.number("revision", done.revision());
          json.number("deleted", ((OpResult.Deleted) done.result()).deleted());
        });
  }

  static List<Consumer<JsonWriter>> lockPlace(Reply reply) {
    Reply.LockPlace place = (Reply.LockPlace) reply;
    return one(
        json -> {
          json.number("revision", place.revision());
          json.text("state", place.state().name().toLowerCase(Locale.ROOT));
        });
  }

  /** The item of one key, if there is one. */
  static List<Consumer<JsonWriter>> found(Reply reply) {
    List<KeyValue> items = ((OpResult.Ranged) ((Reply.Done) reply).result()).items();
    return one(
        json -> {
          json.flag("found", !items.isEmpty());
          if (!items.isEmpty()) {
            json.object("item");
            ItemJson.write(json, items.get(0));
            json.endObject();
          }
        });
  }

  static List<Consumer<JsonWriter>> page(Reply.Done reply, RangePage page, boolean keysOnly) {
    OpResult.Ranged ranged = (OpResult.Ranged) reply.result();
    long revision = page.revision(reply);
    long count = page.count(ranged);
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          json.number("revision", revision);
          json.number("count", count);
        });
    ItemArray items = ItemArray.add(ranged.items(), keysOnly, parts);
    parts.add(
        json -> {
          if (ranged.more()) {
            json.text("next", page.nextToken(reply, items.lastKey()));
          }
          json.endObject();
        });
    return parts;
  }

  /**
   * Writes the oldest key of a queue as a list of at most one item.
   *
   * @param revision the revision that was read, or 0 for the present
   */
  static List<Consumer<JsonWriter>> oldest(Reply.Done reply, long revision) {
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          json.number("revision", revision > 0 ? revision : reply.revision());
        });
    ItemArray.add(((OpResult.Ranged) reply.result()).items(), false, parts);
    parts.add(JsonWriter::endObject);
    return parts;
  }

  static List<Consumer<JsonWriter>> txn(Reply reply) {
    Reply.Done done = (Reply.Done) reply;
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          json.number("revision", done.revision());
        });
    TxnJson.write((OpResult.Txn) done.result(), parts);
    parts.add(JsonWriter::endObject);
    return parts;
  }

  static List<Consumer<JsonWriter>> compacted(Reply reply) {
    Reply.Compacted compacted = (Reply.Compacted) reply;
    return one(
        json -> {
          json.number("revision", compacted.revision());
          json.number("compactRevision", compacted.compactRevision());
        });
  }

  static List<Consumer<JsonWriter>> leases(Reply reply) {
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          json.array("leases");
        });
    for (Reply.LeaseState lease : ((Reply.Leases) reply).leases()) {
      parts.add(
          json -> {
            json.object();
            write(json, lease);
            json.endObject();
          });
    }
    parts.add(
        json -> {
          json.endArray();
          json.endObject();
        });
    return parts;
  }

  static List<Consumer<JsonWriter>> lease(Reply reply) {
    Reply.Lease lease = (Reply.Lease) reply;
    List<Bytes> binary = new ArrayList<>();
    List<Consumer<JsonWriter>> parts = new ArrayList<>();
    parts.add(
        json -> {
          json.object();
          write(json, lease.lease());
          json.id("clusterId", lease.clusterId());
          json.array("keys");
        });
    for (Bytes key : lease.keys()) {
      if (JsonText.isText(key)) {
        parts.add(json -> json.text(key));
      } else {
        binary.add(key);
      }
    }
    parts.add(JsonWriter::endArray);
    if (!binary.isEmpty()) {
      parts.add(json -> json.array("keysBase64"));
      binary.forEach(key -> parts.add(json -> json.base64(key)));
      parts.add(JsonWriter::endArray);
    }
    parts.add(JsonWriter::endObject);
    return parts;
  }

  static List<Consumer<JsonWriter>> leaseEnded(Reply reply) {
    Reply.LeaseEnded ended = (Reply.LeaseEnded) reply;
    return one(
        json -> {
          json.id("id", ended.id());
          json.number("revision", ended.revision());
        });
  }

  static List<Consumer<JsonWriter>> identity(Reply reply) {
    Reply.Identity identity = (Reply.Identity) reply;
    return one(
        json -> {
          if (!identity.user().isEmpty()) {
            json.text("user", identity.user());
          }
          texts(json, "roles", identity.roles());
          json.flag("unrestricted", identity.unrestricted());
        });
  }

  /** A machine's result as a JSON value; as base64 if that is asked for, or if it is not JSON. */
  static List<Consumer<JsonWriter>> result(Reply reply, boolean isBase64) {
    Reply.Done done = (Reply.Done) reply;
    Bytes result = ((OpResult.Answered) done.result()).value();
    Optional<JsonResult> parsed = isBase64 ? Optional.empty() : JsonResult.of(result);
    return one(
        json -> {
          json.number("revision", done.revision());
          if (parsed.isPresent()) {
            json.value("result", parsed.get().value());
          } else {
            json.base64("result", result);
          }
        });
  }

  static List<Consumer<JsonWriter>> machines(Reply reply) {
    return one(json -> machines(json, ((Reply.Machines) reply).machines()));
  }

  /** The field {@code machines}, of the list and of the status. */
  static void machines(JsonWriter json, List<Reply.Machine> machines) {
    json.array("machines");
    for (Reply.Machine machine : machines) {
      Reply.MachineUse use = machine.use();
      json.object();
      json.text("name", machine.name());
      json.number("version", machine.version());
      json.value("installed", machine.installed());
      texts(json, "waitingFor", machine.waitingFor());
      json.number("commands", use.commands());
      json.number("refusals", use.refusals());
      json.number("runMicros", TimeUnit.NANOSECONDS.toMicros(use.runNanos()));
      json.number("dueTimers", use.dueTimers());
      json.number("parkedTimers", use.parkedTimers());
      json.number("stuckThreads", use.stuckThreads());
      json.endObject();
    }
    json.endArray();
  }

  static List<Consumer<JsonWriter>> revision(Reply reply) {
    return one(json -> json.number("revision", ((Reply.Done) reply).revision()));
  }

  static List<Consumer<JsonWriter>> members(Reply reply) {
    Reply.Members members = (Reply.Members) reply;
    return one(
        json -> {
          json.id("clusterId", members.clusterId());
          if (members.leader() == 0) {
            json.absent("leader");
          } else {
            json.id("leader", members.leader());
          }
          json.array("members");
          for (Reply.Member member : members.members()) {
            json.object();
            json.id("id", member.id());
            json.text("name", member.name());
            texts(json, "peerUrls", member.peerUrls());
            texts(json, "clientUrls", member.clientUrls());
            if (member.lacksClientPort()) {
              json.flag("clientPort", false);
            }
            json.flag("learner", member.learner());
            if (member.state() != Reply.MemberState.MANUAL) {
              json.text("state", member.state().label());
              json.text("zone", member.zone());
            }
            json.endObject();
          }
          json.endArray();
          if (members.changed() != 0) {
            json.id("changed", members.changed());
          }
        });
  }

  static List<Consumer<JsonWriter>> status(Reply reply) {
    return List.of(json -> StatusJson.write(json, ((Reply.Status) reply).status(), Version.TEXT));
  }

  private static void texts(JsonWriter json, String name, List<String> texts) {
    json.array(name);
    texts.forEach(text -> json.text(Bytes.utf8(text)));
    json.endArray();
  }

  private static void write(JsonWriter json, Reply.LeaseState lease) {
    json.id("id", lease.id());
    json.number("ttlSeconds", lease.ttlSeconds());
    json.number("remainingSeconds", lease.remainingSeconds());
  }

  private static List<Consumer<JsonWriter>> one(Consumer<JsonWriter> fields) {
    return List.of(
        json -> {
          json.object();
          fields.accept(json);
          json.endObject();
        });
  }
}
