package io.balsa.api.etcd.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Answers;
import io.balsa.kit.Allocated;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.KeyValue;
import io.balsa.mvcc.command.OpResult;
import io.balsa.mvcc.command.Result;
import io.balsa.protocol.ItemProto;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class AnswerFormatTest {
  private static final Answers.Header HEADER = new Answers.Header(1, 2, 8, 3);
  private static final int[] LENGTHS = {0, 1, 4_095, 4_096, 16_300, 16_384, 70_000};

  private final Random random = Seed.random(AnswerFormatTest.class);

  @Test
  void thePartsOfARangeAreOneMessageWhateverTheLengthsOfItsValues() throws Exception {
    List<KeyValue> items = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      items.add(item(LENGTHS[random.nextInt(LENGTHS.length)]));
    }
    AnswerFormat format = AnswerFormat.message(HEADER, inParts(items));
    Buffer sent = Buffer.buffer();
    for (int from = 0; from < items.size(); ) {
      int to = Math.min(items.size(), from + 1 + random.nextInt(4));
      sent.appendBuffer(format.part(items.subList(from, to), to == items.size()));
      from = to;
    }

    assertThat(sent.getBytes()).isEqualTo(GrpcCall.framed(whole(items)).getBytes());
    assertThat(sent.getByte(0)).isZero();
    assertThat(sent.getInt(1)).isEqualTo(sent.length() - 5);
    RangeResponse response = RangeResponse.parseFrom(sent.getBytes(5, sent.length()));
    assertThat(response.getCount()).isEqualTo(100);
    for (int i = 0; i < items.size(); i++) {
      assertThat(response.getKvs(i).getLease()).isEqualTo(items.get(i).lease());
      assertThat(response.getKvs(i).getValue())
          .isEqualTo(ByteString.copyFrom(items.get(i).value().toArray()));
    }
  }

  @Test
  void largeValuesAreNotCopied() throws Exception {
    List<KeyValue> items = List.of(item(500_000), item(10), item(500_000));
    Result.InParts answer = inParts(items);

    assertThat(Allocated.bytes(() -> AnswerFormat.message(HEADER, answer).part(items, true)))
        .isLessThan(50_000);
    assertThat(Allocated.bytes(() -> AnswerFormat.messages(HEADER, answer).part(items, true)))
        .isLessThan(50_000);
    assertThat(Allocated.bytes(() -> GrpcCall.framed(whole(items)))).isLessThan(50_000);
  }

  /** The memory budget books the length of a response, not the room around it. */
  @Test
  void aResponseOfSmallItemsTakesLittleMoreThanItsLength() {
    ProtoWriter response = whole(Collections.nCopies(10_000, item(3)));

    assertThat(response.array().length).isLessThan(response.size() + 200);
  }

  private KeyValue item(int valueLength) {
    byte[] value = new byte[valueLength];
    random.nextBytes(value);
    long lease = random.nextBoolean() ? 0 : random.nextLong();
    return new KeyValue(Bytes.utf8("key"), Bytes.wrap(value), 2, 3, 1, lease);
  }

  private static ProtoWriter whole(List<KeyValue> items) {
    return KvResponse.of(HEADER, 8, new OpResult.Ranged(items, items.size(), false));
  }

  private static Result.InParts inParts(List<KeyValue> items) {
    long bytes =
        items.stream().mapToLong(item -> ItemProto.bytes(item, item.value().length())).sum();
    return new Result.InParts(
        8,
        new OpResult.Ranged(List.of(), items.size(), false),
        List.of(new Result.Section(items.size(), bytes, bytes)));
  }
}
