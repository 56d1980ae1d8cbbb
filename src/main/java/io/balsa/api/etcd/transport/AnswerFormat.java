package io.balsa.api.etcd.transport;

import com.google.protobuf.Message;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.data.Text;
import io.balsa.engine.request.Answers;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.port.LongAnswer;
import io.balsa.port.netty.JoinedBuffers;
import io.balsa.protocol.GrpcCode;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;

/** The formats of a {@link LongAnswer} in etcd's API. */
public interface AnswerFormat extends LongAnswer.Format {
  /** No real item looks like this: it stands for the items of a section. */
  KeyValue MARK = new KeyValue(Bytes.EMPTY, Bytes.EMPTY, 0, 0, -1, 0);

  /** Begins an answer. */
  interface Factory {
    /** Throws a {@link StatusException} if the answer is too long for the protocol. */
    AnswerFormat of(Answers.Header header, Result.InParts answer);
  }

  /** One message over gRPC, whose length stands before its first part. */
  static AnswerFormat message(Answers.Header header, Result.InParts answer) {
    long itemBytes = answer.sections().stream().mapToLong(Result.Section::bytes).sum();
    List<byte[]> around =
        itemBytes > Integer.MAX_VALUE ? List.of() : KvResponse.around(header, answer);
    long length = itemBytes + around.stream().mapToLong(piece -> piece.length).sum();
    if (length > Integer.MAX_VALUE) {
      throw new StatusException(
          GrpcCode.RESOURCE_EXHAUSTED,
          Text.format(
              "grpc: trying to send message larger than max (%d vs. %d)",
              length, Integer.MAX_VALUE));
    }
    List<Bytes> pieces = new ArrayList<>(around.stream().map(Bytes::wrap).toList());
    Buffer prefix = GrpcCall.appendPrefix(Buffer.buffer(), (int) length);
    pieces.set(0, Bytes.wrap(prefix.getBytes()).append(pieces.get(0)));
    return new Spliced(
        answer, pieces, Bytes.EMPTY, (leaf, items) -> KvResponse.pairs(leaf, items).toBuffers());
  }

  /**
   * A message for each part of a range, as in etcd 3.7: what it has beside its pairs is in the
   * last.
   */
  static AnswerFormat messages(Answers.Header header, Result.InParts answer) {
    OpResult.Ranged range = (OpResult.Ranged) answer.outline();
    return (items, last) -> {
      ProtoWriter message =
          last
              ? KvResponse.of(header, answer.revision(), range.withItems(items))
              : KvResponse.pairs(range, items);
      return GrpcCall.framed(message.message(1, 0));
    };
  }

  /** One object of JSON, of the type of {@code kind}. */
  static AnswerFormat json(Message kind, Answers.Header header, Result.InParts answer) {
    OpResult marked = marked(answer.outline(), answer.sections().iterator());
    String whole = ProtoJson.write(kind, KvResponse.of(header, answer.revision(), marked));
    String mark = json(List.of(MARK));
    List<Bytes> pieces = new ArrayList<>();
    int from = 0;
    for (Result.Section section : answer.sections()) {
      int to = section.items() == 0 ? from : whole.indexOf(mark, from);
      pieces.add(Bytes.utf8(whole.substring(from, to)));
      from = section.items() == 0 ? from : to + mark.length();
    }
    pieces.add(Bytes.utf8(whole.substring(from)));
    return new Spliced(
        answer,
        pieces,
        Bytes.utf8(","),
        (leaf, items) -> List.of(Bytes.utf8(json(items)).unsafeBuffer()));
  }

  private static String json(List<KeyValue> items) { // Out of {"kvs":[..]}
    String pairs =
        ProtoJson.write(
            RangeResponse.getDefaultInstance(), KvResponse.pairs(OpResult.Ranged.NONE, items));
    return pairs.substring(pairs.indexOf('[') + 1, pairs.length() - 2);
  }

  private static OpResult marked(OpResult result, Iterator<Result.Section> sections) {
    if (result instanceof OpResult.Txn txn) {
      List<OpResult> results = new ArrayList<>();
      txn.results().forEach(each -> results.add(marked(each, sections)));
      return new OpResult.Txn(txn.succeeded(), results);
    }
    return result.withItems(sections.next().items() == 0 ? List.of() : List.of(MARK));
  }

  /** Puts the items of each section between two of the pieces that the answer has beside them. */
  final class Spliced implements AnswerFormat {
    private final List<OpResult> leaves;
    private final List<Result.Section> sections;
    private final List<Bytes> pieces;
    private final Bytes separator; // Between two parts of a section.
    private final BiFunction<OpResult, List<KeyValue>, List<ByteBuffer>> writer;
    private int section = -1; // The piece before it is written.
    private long left; // Of its items.

    private Spliced(
        Result.InParts answer,
        List<Bytes> pieces,
        Bytes separator,
        BiFunction<OpResult, List<KeyValue>, List<ByteBuffer>> writer) {
      this.leaves = answer.outline().leaves();
      this.sections = answer.sections();
      this.pieces = pieces;
      this.separator = separator;
      this.writer = writer;
    }

    @Override
    public Buffer part(List<KeyValue> items, boolean last) {
      List<ByteBuffer> part = new ArrayList<>();
      if (left > 0) {
        part.add(separator.unsafeBuffer());
      }
      passFinishedSections(part);
      if (!items.isEmpty()) {
        part.addAll(writer.apply(leaves.get(section), items));
        left -= items.size();
      }
      if (last) {
        passFinishedSections(part);
      }
      return JoinedBuffers.of(part);
    }

    private void passFinishedSections(List<ByteBuffer> part) {
      while (left == 0 && section < sections.size()) {
        part.add(pieces.get(++section).unsafeBuffer());
        left = section < sections.size() ? sections.get(section).items() : 0;
      }
    }
  }
}
