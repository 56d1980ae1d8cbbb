package io.balsa.api.etcd.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.ResponseHeader;
import io.balsa.api.etcd.proto.etcdserverpb.ResponseOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnResponse;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.data.Bytes;
import io.balsa.data.ProtoWriter;
import io.balsa.engine.request.Answers;
import io.balsa.kit.Seed;
import io.balsa.mvcc.command.OpResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KvResponseTest {
  private static final OpResult READ = new OpResult.Ranged(List.of(), 0, false);
  private static final OpResult PUT = new OpResult.Put(8, 1, null);
  private static final OpResult NOTHING_DELETED = new OpResult.Deleted(0, List.of());

  private final long seed = Seed.of(KvResponseTest.class);
  private final Random random = new Random(seed);

  @Test
  void eachPartOfATransactionCarriesTheRevisionThatItSaw() throws Exception {
    TxnResponse response = txn(READ, txnOf(NOTHING_DELETED, PUT, READ), READ);

    assertThat(response.getHeader())
        .isEqualTo(
            ResponseHeader.newBuilder()
                .setClusterId(1)
                .setMemberId(2)
                .setRevision(8)
                .setRaftTerm(3)
                .build());
    assertThat(revision(response.getResponses(0))).isEqualTo(7);
    TxnResponse nested = response.getResponses(1).getResponseTxn();
    assertThat(nested.getHeader()).isEqualTo(ResponseHeader.getDefaultInstance());
    assertThat(nested.getResponsesList())
        .extracting(KvResponseTest::revision)
        .containsExactly(7L, 8L, 8L);
    assertThat(revision(response.getResponses(2))).isEqualTo(8);
  }

  @Test
  void aTransactionThatChangesNothingHasOneRevision() throws Exception {
    TxnResponse response = txn(READ, txnOf(READ), NOTHING_DELETED);

    assertThat(revision(response.getResponses(0))).isEqualTo(8);
    assertThat(revision(response.getResponses(1).getResponseTxn().getResponses(0))).isEqualTo(8);
    assertThat(revision(response.getResponses(2))).isEqualTo(8);
  }

  private static TxnResponse txn(OpResult... parts) throws Exception {
    Answers.Header header = new Answers.Header(1, 2, 8, 3);
    return TxnResponse.parseFrom(KvResponse.of(header, 8, txnOf(parts)).toArray());
  }

  private static OpResult.Txn txnOf(OpResult... parts) {
    return new OpResult.Txn(true, List.of(parts));
  }

  private static long revision(ResponseOp part) {
    return switch (part.getResponseCase()) {
      case RESPONSE_RANGE -> part.getResponseRange().getHeader().getRevision();
      case RESPONSE_PUT -> part.getResponsePut().getHeader().getRevision();
      case RESPONSE_DELETE_RANGE -> part.getResponseDeleteRange().getHeader().getRevision();
      case RESPONSE_TXN, RESPONSE_NOT_SET -> throw new AssertionError(part);
    };
  }

  @Test
  void writesRangesAsTheGeneratedClassesDo() throws Exception {
    List<io.balsa.mvcc.command.KeyValue> items = new ArrayList<>();
    RangeResponse.Builder expected = RangeResponse.newBuilder();
    expected.setHeader(
        ResponseHeader.newBuilder()
            .setClusterId(-5)
            .setMemberId(7)
            .setRevision(300)
            .setRaftTerm(2));
    for (int i = 0; i < 100; i++) {
      byte[] key = new byte[1 + random.nextInt(20)];
      byte[] value = new byte[random.nextInt(3) * random.nextInt(1_000)];
      random.nextBytes(key);
      random.nextBytes(value);
      long lease = random.nextBoolean() ? 0 : random.nextLong();
      items.add(
          new io.balsa.mvcc.command.KeyValue(
              Bytes.copyOf(key), Bytes.copyOf(value), i, 1_000 + i, 1, lease));
      expected.addKvs(
          KeyValue.newBuilder()
              .setKey(ByteString.copyFrom(key))
              .setValue(ByteString.copyFrom(value))
              .setCreateRevision(i)
              .setModRevision(1_000 + i)
              .setVersion(1)
              .setLease(lease));
    }
    expected.setMore(true).setCount(500);

    ProtoWriter out =
        KvResponse.of(
            new Answers.Header(-5, 7, 400, 2), 300, new OpResult.Ranged(items, 500, true));

    assertThat(out.toArray()).isEqualTo(expected.build().toByteArray());
  }

  /** Revisions of the parts: etcd counts a change in for what stands behind it. */
  @Test
  void partsOfATransactionCarryTheRevisionThatTheySaw() throws Exception {
    OpResult.Ranged nothing = new OpResult.Ranged(List.of(), 0, false);
    OpResult.Txn txn =
        new OpResult.Txn(
            true,
            List.of(
                nothing,
                new OpResult.Deleted(0, List.of()),
                new OpResult.Put(8, 1, null),
                nothing,
                new OpResult.Txn(false, List.of(nothing)),
                new OpResult.Deleted(0, List.of())));

    TxnResponse response =
        TxnResponse.parseFrom(KvResponse.of(new Answers.Header(1, 1, 8, 1), 8, txn).toArray());

    assertThat(response.getHeader().getRevision()).isEqualTo(8);
    assertThat(response.getSucceeded()).isTrue();
    assertThat(response.getResponsesList())
        .extracting(ResponseOp::getResponseCase)
        .containsExactly(
            ResponseOp.ResponseCase.RESPONSE_RANGE,
            ResponseOp.ResponseCase.RESPONSE_DELETE_RANGE,
            ResponseOp.ResponseCase.RESPONSE_PUT,
            ResponseOp.ResponseCase.RESPONSE_RANGE,
            ResponseOp.ResponseCase.RESPONSE_TXN,
            ResponseOp.ResponseCase.RESPONSE_DELETE_RANGE);
    assertThat(response.getResponses(0).getResponseRange().getHeader().getRevision()).isEqualTo(7);
    assertThat(response.getResponses(1).getResponseDeleteRange().getHeader().getRevision())
        .isEqualTo(7);
    assertThat(response.getResponses(2).getResponsePut().getHeader().getRevision()).isEqualTo(8);
    assertThat(response.getResponses(3).getResponseRange().getHeader().getRevision()).isEqualTo(8);
    assertThat(
            response
                .getResponses(4)
                .getResponseTxn()
                .getResponses(0)
                .getResponseRange()
                .getHeader()
                .getRevision())
        .isEqualTo(8);
  }
}
