package io.balsa.api.etcd.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.etcdserverpb.Compare;
import io.balsa.api.etcd.proto.etcdserverpb.DeleteRangeRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.RequestOp;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import io.balsa.data.Bytes;
import io.balsa.kit.Allocated;
import io.balsa.mvcc.command.Op;
import java.util.Collections;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** What etcd refuses a request for, and which of several reasons it names. */
class KvRequestTest {
  private static final RequestOp NOTHING = RequestOp.getDefaultInstance();
  private static final RequestOp NO_KEY =
      RequestOp.newBuilder()
          .setRequestDeleteRange(
              DeleteRangeRequest.newBuilder().setRangeEnd(ByteString.copyFromUtf8("b")))
          .build();

  @Test
  void anOperationOfNoKindIsAKeyNotFound() throws Exception {
    assertThat(refusal(TxnRequest.newBuilder().addSuccess(NOTHING)))
        .isEqualTo("etcdserver: key not found");
  }

  @Test
  void aRangeWithoutItsFirstKeyHasNoKey() throws Exception {
    assertThat(refusal(TxnRequest.newBuilder().addFailure(NO_KEY)))
        .isEqualTo("etcdserver: key is not provided");
  }

  @Test
  void theFirstReasonOfSeveralIsNamed() throws Exception {
    assertThat(refusal(TxnRequest.newBuilder().addSuccess(NOTHING).addFailure(NO_KEY)))
        .isEqualTo("etcdserver: key not found");
    assertThat(refusal(TxnRequest.newBuilder().addSuccess(NO_KEY).addFailure(NOTHING)))
        .isEqualTo("etcdserver: key is not provided");
    assertThat(
            refusal(
                TxnRequest.newBuilder()
                    .addCompare(Compare.getDefaultInstance())
                    .addSuccess(NOTHING)))
        .isEqualTo("etcdserver: key is not provided");
  }

  @Test
  void tooManyOperationsAreNamedBeforeWhatIsWrongWithThem() throws Exception {
    assertThat(refusal(TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(129, NOTHING))))
        .isEqualTo("etcdserver: too many operations in txn request");
  }

  @Test
  void aValueThatIsMostOfTheRequestIsNotCopied() throws Exception {
    String large = "0123456789".repeat(10_000);
    byte[] message =
        TxnRequest.newBuilder()
            .addSuccess(put("small"))
            .addSuccess(put(large))
            .build()
            .toByteArray();

    assertThat(((Op.Txn) KvRequest.txn(message).op()).then())
        .containsExactly(
            Op.Put.of(Bytes.utf8("key"), Bytes.utf8("small"), 7),
            Op.Put.of(Bytes.utf8("key"), Bytes.utf8(large), 7));
    assertThat(Allocated.bytes(() -> KvRequest.txn(message))).isLessThan(10_000);
  }

  @Test
  void aValueWithAFalseLengthIsRefused() {
    for (String put : new String[] {"12036162", "12ffffffff0f61", "12ffffffff0761", "12"}) {
      assertThatThrownBy(() -> KvRequest.put(HexFormat.of().parseHex(put)))
          .as(put)
          .isInstanceOf(InvalidProtocolBufferException.class);
    }
    // The value would fit into the request, but not into its put.
    assertThatThrownBy(() -> KvRequest.txn(HexFormat.of().parseHex("120512031202611a00")))
        .isInstanceOf(InvalidProtocolBufferException.class);
  }

  private static RequestOp.Builder put(String value) {
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(7));
  }

  private static String refusal(TxnRequest.Builder txn) throws Exception {
    KvRequest.Read read = KvRequest.txn(txn.build().toByteArray());
    return catchThrowable(() -> KvRequest.check(read.op(), 128)).getMessage();
  }
}
