package io.balsa.api.etcd.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.balsa.api.etcd.proto.etcdserverpb.AuthUserAddRequest;
import io.balsa.api.etcd.proto.etcdserverpb.PutRequest;
import io.balsa.api.etcd.proto.etcdserverpb.TxnRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON as people write it, and as etcd takes it. */
class ProtoJsonTest {
  private static final PutRequest PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("ab"))
          .setValue(ByteString.copyFromUtf8("hello~~?"))
          .build();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"YWI=\",\"value\":\"aGVsbG9+fj8=\"}",
        "{\"key\":\"YWI=\\n\",\"value\":\"aGVs\\r\\nbG9+fj8=\\r\\n\"}",
        "{\"key\":\"YWI\\u000a\",\"value\":\"aGVsbG9-\\nfj8\\n\"}"
      })
  void readsBase64WithLineBreaks(String json) throws Exception {
    assertThat(PutRequest.parseFrom(ProtoJson.read(PutRequest.getDefaultInstance(), json)))
        .isEqualTo(PUT);
  }

  @Test
  void readsItInNestedMessages() throws Exception {
    byte[] txn =
        ProtoJson.read(
            TxnRequest.getDefaultInstance(),
            "{\"success\":[{\"requestPut\":{\"key\":\"YWI=\\n\",\"value\":\"aGVsbG9+fj8=\\n\"}}]}");

    assertThat(TxnRequest.parseFrom(txn).getSuccess(0).getRequestPut()).isEqualTo(PUT);
  }

  @Test
  void leavesTextAsItIs() throws Exception {
    byte[] user =
        ProtoJson.read(
            AuthUserAddRequest.getDefaultInstance(), "{\"name\":\"u\",\"password\":\"a\\nb\"}");

    assertThat(AuthUserAddRequest.parseFrom(user).getPassword()).isEqualTo("a\nb");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " \r\n", "null", "{}"})
  void noTextIsAMessageWithoutFields(String json) throws Exception {
    assertThat(ProtoJson.read(PutRequest.getDefaultInstance(), json)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "{\"key\":\"Y*\"}        | key: found 'Y*', expected base64",
        "{\"key\":\"YWJjZ\"}     | key: found 'YWJjZ', expected base64",
        "{\"key\":5}             | key: found '5', expected base64",
        "{\"lease\":\"x\"}       | Not an int64 value: \"x\"",
        "[]                      | Expect message object but got: []",
        "{                       | End of input at line 1 column 2 path $.",
        "{\"key\" \"YQ==\"}      | Expected ':' at line 1 column 9 path $.key",
      })
  void refusesWithoutNamingClasses(String json, String text) {
    assertThatThrownBy(() -> ProtoJson.read(PutRequest.getDefaultInstance(), json))
        .isInstanceOf(InvalidProtocolBufferException.class)
        .hasMessage(text);
  }

  @Test
  void refusesMalformedTextWithThousandsOfDots() {
    String json = "{\"" + "a.".repeat(20_000) + "\" 1}";

    assertThatThrownBy(() -> ProtoJson.read(PutRequest.getDefaultInstance(), json))
        .isInstanceOf(InvalidProtocolBufferException.class)
        .hasMessageStartingWith("Expected ':'");
  }
}
