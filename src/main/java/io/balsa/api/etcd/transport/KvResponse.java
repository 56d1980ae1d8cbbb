package io.balsa.api.etcd.transport;

import io.balsa.data.InvariantException;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Answers;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.protocol.ItemProto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes responses of the KV service directly from the store's own results. The field numbers are
 * those of {@code rpc.proto}.
 */
public final class KvResponse {
  public static final int HEADER_BYTES = 48;
  private static final int RESULT_BYTES = 64; // Without its header and its items.

  private final ProtoWriter out;
  private long revision; // Of the store at the current part of a transaction.
  private long[] revisions; // Of each part that is not a transaction itself, in order.
  private int parts;
  // Of an answer in parts: the sections that are not passed yet, and where their items belong.
  private List<Result.Section> sections;
  private final List<Integer> gaps = new ArrayList<>(0); // Counted from the end, the last first.
  private int gapBytes;

  private KvResponse(int capacity) {
    this.out = ProtoWriter.sharing(capacity);
  }

  /**
   * A response to one operation.
   *
   * @param revision of the store after it
   */
  public static ProtoWriter of(Answers.Header header, long revision, OpResult result) {
    return new KvResponse(HEADER_BYTES + capacity(result)).write(header, revision, result);
  }

  /**
   * What a response has beside its items: the bytes before those of each section, and after the
   * last. The caller has checked that the whole is shorter than 2 GiB.
   */
  static List<byte[]> around(Answers.Header header, Result.InParts answer) {
    KvResponse response = new KvResponse(HEADER_BYTES + capacity(answer.outline()));
    response.sections = new ArrayList<>(answer.sections());
    byte[] all = response.write(header, answer.revision(), answer.outline()).toArray();
    List<byte[]> pieces = new ArrayList<>();
    int from = 0;
    for (int i = response.gaps.size() - 1; i >= -1; i--) {
      int to = i < 0 ? all.length : all.length - response.gaps.get(i);
      pieces.add(Arrays.copyOfRange(all, from, to));
      from = to;
    }
    return pieces;
  }

  private ProtoWriter write(Answers.Header header, long after, OpResult result) {
    if (result instanceof OpResult.Txn txn) {
      revision = changes(txn) ? after - 1 : after;
      revisions = new long[parts(txn)];
      follow(txn, after);
      txn(txn);
    } else {
      body(result);
    }
    return header(out, header, after);
  }

  /** Writes the header, which is the first field of every response. */
  static ProtoWriter header(ProtoWriter out, Answers.Header header, long revision) {
    int before = out.size();
    return out.number(4, header.term())
        .number(3, revision)
        .number(2, header.memberId())
        .number(1, header.clusterId())
        .message(1, before);
  }

  private void body(OpResult result) {
    switch (result) {
      case OpResult.Ranged ranged -> {
        out.number(4, ranged.count()).bool(3, ranged.more());
        items(2, ranged.items());
      }
      case OpResult.Put put ->
          items(2, put.previous() == null ? List.of() : List.of(put.previous()));
      case OpResult.Deleted deleted -> {
        items(3, deleted.previous());
        out.number(2, deleted.deleted());
      }
      case OpResult.Txn _, OpResult.Answered _ ->
          throw new InvariantException("not the result of a range, put or deletion");
    }
  }

  /** As in etcd, each part of a transaction has the revision that it saw. */
  private void follow(OpResult.Txn txn, long after) {
    for (OpResult result : txn.results()) {
      if (result instanceof OpResult.Txn nested) {
        follow(nested, after);
      } else {
        if (changes(result)) {
          revision = after;
        }
        revisions[parts++] = revision;
      }
    }
  }

  private void txn(OpResult.Txn txn) {
    for (int i = txn.results().size() - 1; i >= 0; i--) {
      OpResult result = txn.results().get(i);
      int before = out.size() + gapBytes;
      if (result instanceof OpResult.Txn nested) {
        txn(nested);
        emptyHeader();
        out.message(4, before - gapBytes);
      } else {
        body(result);
        int beforeHeader = out.size();
        out.number(3, revisions[--parts]).message(1, beforeHeader);
        out.message(kind(result), before - gapBytes);
      }
      out.message(3, before - gapBytes);
    }
    out.bool(2, txn.succeeded());
  }

  private void emptyHeader() {
    out.message(1, out.size());
  }

  private static int parts(OpResult.Txn txn) {
    int parts = 0;
    for (OpResult result : txn.results()) {
      parts += result instanceof OpResult.Txn nested ? parts(nested) : 1;
    }
    return parts;
  }

  private static int kind(OpResult result) {
    if (result instanceof OpResult.Ranged) {
      return 1;
    }
    return result instanceof OpResult.Put ? 2 : 3;
  }

  private static boolean changes(OpResult result) {
    if (result instanceof OpResult.Txn txn) {
      return txn.results().stream().anyMatch(KvResponse::changes);
    }
    return result instanceof OpResult.Put
        || (result instanceof OpResult.Deleted deleted && deleted.deleted() > 0);
  }

  private void items(int field, List<KeyValue> items) {
    if (sections == null) {
      items(out, field, items);
    } else {
      gaps.add(out.size());
      gapBytes += (int) sections.remove(sections.size() - 1).bytes();
    }
  }

  /** Pairs alone, in the field that this put, deletion or range has for them. */
  static ProtoWriter pairs(OpResult leaf, List<KeyValue> items) {
    ProtoWriter out = ProtoWriter.sharing(capacity(items));
    items(out, leaf instanceof OpResult.Deleted ? 3 : 2, items);
    return out;
  }

  private static void items(ProtoWriter out, int field, List<KeyValue> items) {
    for (int i = items.size() - 1; i >= 0; i--) {
      ItemProto.write(out, field, items.get(i), /* keysOnly= */ false);
    }
  }

  private static int capacity(OpResult result) {
    if (result instanceof OpResult.Ranged ranged) {
      return capacity(ranged.items());
    }
    if (result instanceof OpResult.Deleted deleted) {
      return capacity(deleted.previous());
    }
    if (result instanceof OpResult.Put put) {
      return put.previous() == null ? RESULT_BYTES : capacity(List.of(put.previous()));
    }
    int bytes = RESULT_BYTES;
    for (OpResult each : ((OpResult.Txn) result).results()) {
      bytes += HEADER_BYTES + capacity(each);
    }
    return bytes;
  }

  /** Counts the items exactly, because a response retains its spare room until it is sent. */
  private static int capacity(List<KeyValue> items) {
    return RESULT_BYTES + ItemProto.capacity(items, /* keysOnly= */ false);
  }
}
