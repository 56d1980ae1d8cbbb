package io.balsa.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.engine.request.Reply;
import io.balsa.kit.RawHttp;
import io.balsa.kit.TempVertx;
import io.balsa.port.WebAccess;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of the live page, and the history that it shows. */
class PageResourceTest {
  private static final Pattern FILE = Pattern.compile("(?:src|href|from)=?\\s?\"([^\"#]+)\"");

  private static final Reply HISTORY =
      new Reply.History(
          5_000,
          List.of(
              new Reply.Sample(3_000, 3, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0),
              new Reply.Sample(4_000, 4, 0xa1, 2, 3, 1, 100, 200, 5, 600, 70, 80, 90, 100)));

  @TempVertx private static Vertx vertx;

  private static RawHttp.Answer get(boolean writes, String path) {
    WebAccess web = new WebAccess(List.of(), List.of("*"), List.of(), writes);
    try (ApiServer server = ApiServer.start(vertx, options -> options.withWebAccess(web));
        RawHttp client = server.client()) {
      server.replica.override = request -> HISTORY;
      return client.send("GET", path);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/, text/html",
    "/page/page.css, text/css",
    "/page/icon.svg, image/svg+xml",
    "/page/main.js, text/javascript",
    "/page/uplot.js, text/javascript"
  })
  void filesLoadNothingFromElsewhere(String path, String type) {
    RawHttp.Answer answer = get(false, path);

    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.header("content-type")).startsWith(type);
    assertThat(answer.header("content-security-policy"))
        .startsWith("default-src 'none'; script-src 'self';")
        .doesNotContain("unsafe");
    assertThat(answer.header("x-content-type-options")).isEqualTo("nosniff");
  }

  @Test
  void everyFileThatIsNamedIsThere() {
    try (ApiServer server = ApiServer.start(vertx);
        RawHttp client = server.client()) {
      for (String file : new String[] {"/", "/page/main.js", "/page/keys.js", "/page/cluster.js"}) {
        String text = client.send("GET", file).text();
        assertThat(FILE.matcher(text).results().map(each -> each.group(1)))
            .isNotEmpty()
            .allSatisfy(
                name ->
                    assertThat(
                            client.send("GET", "/" + name.replaceFirst("^\\./", "page/")).status())
                        .as(name)
                        .isEqualTo(200));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void thePageWritesOnlyWhereItMay(boolean writes) {
    assertThat(get(writes, "/page/settings.js").text())
        .isEqualTo("export const writes = " + writes + ";\n");
  }

  @Test
  void historyGoesOnFromWhereTheLastOneEnded() {
    String newest =
        "{\"atMillis\":4000,\"term\":4,\"leader\":\"a1\",\"revision\":2,\"reads\":3,"
            + "\"requestsFailed\":1,"
            + "\"writeMicrosP50\":100,\"writeMicrosP99\":200,\"fsyncs\":5,\"fsyncMicros\":600,"
            + "\"liveBytes\":70,\"inUseBytes\":80,\"diskBytes\":90,\"memoryBytes\":100}]}";

    assertThat(get(false, "/v1/history").text())
        .startsWith("{\"nowMillis\":5000,\"samples\":[{\"atMillis\":3000,")
        .endsWith("}," + newest);
    assertThat(get(false, "/v1/history?after=3000").text())
        .isEqualTo("{\"nowMillis\":5000,\"samples\":[" + newest);
  }
}
