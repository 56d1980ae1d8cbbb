package io.balsa.api.etcd;

import static io.balsa.api.etcd.EtcdEndpoint.bytes;
import static io.balsa.kit.Await.await;
import static io.balsa.kit.Await.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.balsa.api.etcd.proto.etcdserverpb.CompactionRequest;
import io.balsa.api.etcd.proto.etcdserverpb.DeleteRangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.DeleteRangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.KVGrpcClient;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RangeResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RangeStreamResponse;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import io.balsa.api.etcd.proto.etcdserverpb.TxnResponse;
import io.balsa.api.etcd.proto.mvccpb.KeyValue;
import io.balsa.kit.TempMember;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.client.GrpcClient;
import io.vertx.grpc.client.GrpcClientOptions;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Answers that are too long to be sent in one piece. */
class LongAnswerTest {
  private static final int KEYS = 3_000;
  private static final int VALUE_BYTES = 2_000;

  @TempMember private static EtcdEndpoint etcd;
  private static GrpcClient grpc;
  private static final List<KeyValue> WRITTEN = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    grpc = GrpcClient.client(etcd.vertx, new GrpcClientOptions().setMaxMessageSize(1 << 30));
    List<EtcdEndpoint.Started<?, ?>> puts = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      puts.add(
          etcd.start(
              KVGrpcClient.Put, PutRequest.newBuilder().setKey(key(i)).setValue(value(i)).build()));
    }
    for (EtcdEndpoint.Started<?, ?> put : puts) {
      await(put.answer()).ok();
    }
  }

  private static ByteString key(int i) {
    return bytes("long/%05d".formatted(i));
  }

  private static ByteString value(int i) {
    return bytes((i + "|").repeat(VALUE_BYTES).substring(0, i % 10 == 0 ? 0 : VALUE_BYTES));
  }

  private static RangeRequest.Builder all() {
    return RangeRequest.newBuilder().setKey(bytes("long/")).setRangeEnd(bytes("long0"));
  }

  private static RangeResponse range(RangeRequest.Builder request) throws Exception {
    return await(etcd.start(grpc, KVGrpcClient.Range, request.build()).answer()).ok();
  }

  private static void assertWhole(List<KeyValue> items, int from, int to) {
    assertThat(items).hasSize(to - from);
    for (int i = from; i < to; i++) {
      assertThat(items.get(i - from).getKey()).isEqualTo(key(i));
      assertThat(items.get(i - from).getValue()).isEqualTo(value(i));
    }
  }

  @Test
  void oneMessageHasAllOfIt() throws Exception {
    RangeResponse whole = range(all());

    assertWhole(whole.getKvsList(), 0, KEYS);
    assertThat(whole.getCount()).isEqualTo(KEYS);
    assertThat(whole.getMore()).isFalse();
    assertThat(whole.getHeader().getRevision()).isGreaterThan(KEYS);
  }

  @Test
  void aLimitAndFiltersAreKept() throws Exception {
    RangeResponse limited = range(all().setLimit(2_000));
    assertWhole(limited.getKvsList(), 0, 2_000);
    assertThat(limited.getMore()).isTrue();
    assertThat(limited.getCount()).isEqualTo(KEYS);

    long first = limited.getKvs(1_000).getModRevision();
    RangeResponse newer = range(all().setMinModRevision(first));
    assertThat(newer.getKvsList()).allMatch(item -> item.getModRevision() >= first);
    assertThat(newer.getCount()).isEqualTo(KEYS);
  }

  @Test
  void anotherOrderIsKept() throws Exception {
    RangeResponse reversed = range(all().setSortOrder(RangeRequest.SortOrder.DESCEND));

    assertThat(reversed.getKvsCount()).isEqualTo(KEYS);
    assertThat(reversed.getKvs(0).getKey()).isEqualTo(key(KEYS - 1));
  }

  @Test
  void theGatewayAnswersOneObject() throws Exception {
    JsonObject request =
        new JsonObject()
            .put("key", Base64.getEncoder().encodeToString("long/".getBytes()))
            .put("range_end", Base64.getEncoder().encodeToString("long0".getBytes()))
            .put("limit", 1_500);
    JsonObject answer = etcd.json("/v3/kv/range", request.encode()).body();

    JsonArray items = answer.getJsonArray("kvs");
    assertThat(items).hasSize(1_500);
    assertThat(items.getJsonObject(777).getString("value"))
        .isEqualTo(Base64.getEncoder().encodeToString(value(777).toByteArray()));
    assertThat(answer.getString("count")).isEqualTo("" + KEYS);
    assertThat(answer.getBoolean("more")).isTrue();
    assertThat(answer.getJsonObject("header").getString("revision")).isNotNull();
  }

  /** Puts three long values under the prefix, and then asks for every kind of item there is. */
  private static TxnRequest everyKind(String prefix) throws Exception {
    for (String key : List.of("a", "b", "c")) {
      etcd.call(
              KVGrpcClient.Put,
              put(prefix + key).toBuilder().setValue(bytes(key.repeat(300_000))).build())
          .ok();
    }
    RequestOp.Builder none =
        RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(bytes("none")));
    DeleteRangeRequest.Builder delete =
        DeleteRangeRequest.newBuilder()
            .setKey(bytes(prefix + "b"))
            .setRangeEnd(bytes(prefix + "d"))
            .setPrevKv(true);
    TxnRequest.Builder nested =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
            .addSuccess(none);
    return TxnRequest.newBuilder()
        .addSuccess(none)
        .addSuccess(
            RequestOp.newBuilder().setRequestPut(put(prefix + "a").toBuilder().setPrevKv(true)))
        .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
        .addSuccess(RequestOp.newBuilder().setRequestRange(all().setLimit(2_000)))
        .addSuccess(none)
        .build();
  }

  private static void assertEveryKind(TxnResponse answer) {
    assertThat(answer.getSucceeded()).isTrue();
    assertThat(answer.getResponsesCount()).isEqualTo(5);
    assertThat(answer.getResponses(1).getResponsePut().getPrevKv().getValue())
        .isEqualTo(bytes("a".repeat(300_000)));
    DeleteRangeResponse deleted =
        answer.getResponses(2).getResponseTxn().getResponses(0).getResponseDeleteRange();
    assertThat(deleted.getDeleted()).isEqualTo(2);
    assertThat(deleted.getPrevKvsList())
        .extracting(KeyValue::getValue)
        .containsExactly(bytes("b".repeat(300_000)), bytes("c".repeat(300_000)));
    RangeResponse range = answer.getResponses(3).getResponseRange();
    assertWhole(range.getKvsList(), 0, 2_000);
    assertThat(range.getCount()).isEqualTo(KEYS);
    assertThat(range.getHeader().getRevision()).isEqualTo(answer.getHeader().getRevision());
  }

  @Test
  void aWriteAnswersInPartsOverGrpc() throws Exception {
    assertEveryKind(await(etcd.start(grpc, KVGrpcClient.Txn, everyKind("grpc/")).answer()).ok());
  }

  @Test
  void aWriteAnswersInPartsAsJson() throws Exception {
    JsonObject json =
        etcd.json("/v3/kv/txn", JsonFormat.printer().print(everyKind("json/"))).body();

    TxnResponse.Builder answer = TxnResponse.newBuilder();
    JsonFormat.parser().merge(json.encode(), answer);
    assertEveryKind(answer.build());
  }

  @Test
  void aRevisionThatIsGoneIsRefused() throws Exception {
    long revision = etcd.call(KVGrpcClient.Put, put("other")).ok().getHeader().getRevision();
    long next = etcd.call(KVGrpcClient.Put, put("other")).ok().getHeader().getRevision();
    assertWhole(range(all().setRevision(revision)).getKvsList(), 0, KEYS);
    etcd.call(KVGrpcClient.Compact, CompactionRequest.newBuilder().setRevision(next).build()).ok();

    await(etcd.start(grpc, KVGrpcClient.Range, all().setRevision(revision).build()).answer())
        .refused(GrpcStatus.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted");
  }

  /** As etcd 3.7 answers, whose client merges the messages. */
  @Test
  void aStreamHasTheSameInSeveralMessages() throws Exception {
    List<RangeStreamResponse> parts = new CopyOnWriteArrayList<>();
    etcd.listen(KVGrpcClient.RangeStream, all().setLimit(2_500).build(), parts);
    until(
        "the last part",
        () -> parts.stream().anyMatch(part -> part.getRangeResponse().hasHeader()));

    RangeResponse.Builder merged = RangeResponse.newBuilder();
    parts.forEach(part -> merged.mergeFrom(part.getRangeResponse()));
    assertWhole(merged.getKvsList(), 0, 2_500);
    assertThat(merged.getMore()).isTrue();
    assertThat(merged.getCount()).isEqualTo(KEYS);
    assertThat(parts).hasSizeGreaterThan(10);
    assertThat(parts.get(0).getRangeResponse().getCount()).isZero();
  }

  @Test
  void aStreamHasNoOtherOrder() throws Exception {
    RangeRequest reversed = all().setSortOrder(RangeRequest.SortOrder.DESCEND).build();
    assertThat(etcd.call(KVGrpcClient.RangeStream, reversed).status())
        .isEqualTo(GrpcStatus.UNIMPLEMENTED);
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(bytes(key)).build();
  }
}
