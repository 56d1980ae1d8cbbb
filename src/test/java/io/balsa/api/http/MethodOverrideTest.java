package io.balsa.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.RawHttp;
import io.balsa.kit.RawHttp.Answer;
import io.balsa.kit.TempMember;
import io.balsa.kit.TestMember;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MethodOverrideTest {
  private static final String PUT = "Balsa-Method: PUT";
  private static final String DELETE = "Balsa-Method: DELETE";

  @TempMember(small = true)
  private static TestMember member;

  @BeforeAll
  static void start() {
    member.awaitReady();
  }

  private static Answer send(String method, String target, String body, String... headers) {
    return RawHttp.once(member.port(), method, target, body.getBytes(UTF_8), headers);
  }

  @Test
  void aPostIsServedAndCountedAsTheMethodThatItNames() {
    String lease = send("POST", "/v1/leases", "{\"ttlSeconds\":60}").json().getString("id");
    String once = "Idempotency-Key: \"" + lease + "-1\"";

    Answer put = send("POST", "/v1/kv/../txn", "v", PUT, once, "If-None-Match: *");

    assertThat(put.header("ETag")).isEqualTo("\"" + put.json().getLong("revision") + "\"");
    assertThat(send("PUT", "/v1/kv/../txn", "v", once, "If-None-Match: *").text())
        .isEqualTo(put.text());
    assertThat(send("POST", "/v1/kv/../txn", "", DELETE).json().getLong("deleted")).isEqualTo(1);
    assertThat(send("GET", "/metrics", "").text())
        .contains("_count{method=\"DELETE\",route=\"/v1/kv/{key}\",status=\"200\"} 1");
  }

  @Test
  void aPostWithoutTheHeaderWritesNoKey() {
    assertThat(send("POST", "/v1/kv/plain", "v").status()).isEqualTo(405);
  }

  @Test
  void aRouteOfPostDoesNotIgnoreTheHeader() {
    assertThat(send("POST", "/v1/leases", "{\"ttlSeconds\":60}", DELETE).status()).isEqualTo(405);
  }

  @Test
  void onlyAPostCanNameAnotherMethod() {
    send("PUT", "/v1/kv/kept", "v", DELETE);

    assertThat(send("GET", "/v1/kv/kept", "", DELETE).text()).isEqualTo("v");
  }

  @ParameterizedTest
  @ValueSource(strings = {"GET", "POST", "put", "", "PUT\r\nBalsa-Method: DELETE"})
  void refusesOtherMethods(String named) {
    Answer refusal = send("POST", "/v1/kv/k", "v", "Balsa-Method: " + named);

    assertThat(refusal.status()).isEqualTo(400);
    assertThat(refusal.json().getString("detail")).endsWith("expected PUT or DELETE");
  }

  @Test
  void aForeignPageIsStillRefused() {
    assertThat(send("POST", "/v1/kv/k", "v", PUT, "Origin: http://other.test").status())
        .isEqualTo(403);
  }
}
