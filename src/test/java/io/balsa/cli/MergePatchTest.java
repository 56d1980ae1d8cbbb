package io.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.vertx.core.buffer.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules of JSON merge patches. */
class MergePatchTest {
  private static String merge(String target, String patch) {
    return new MergePatch(Buffer.buffer(patch))
        .applyTo(target == null ? null : Buffer.buffer(target))
        .toString();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"a":1,"b":2}           | {"a":3,"c":4}            | {"a":3,"b":2,"c":4}
          {"a":1,"b":2}           | {"a":null,"z":null}      | {"b":2}
          {"a":{"x":1,"y":2}}     | {"a":{"x":null,"z":3}}   | {"a":{"y":2,"z":3}}
          {"a":[{"x":1},2]}       | {"a":[{"y":null}]}       | {"a":[{"y":null}]}
          {"a":null}              | {"b":"null"}             | {"a":null,"b":"null"}
          {"a":[1]}               | {"a":{"x":{"y":null}}}   | {"a":{"x":{}}}
          {"a":{"x":1}}           | {"a":false}              | {"a":false}
          {"a":1}                 | {}                       | {"a":1}
          7                       | {"a":1}                  | {"a":1}
                                  | {"a":1,"b":null}         | {"a":1}
          { "a" : 1 , "b" : "x" } | { "a" : true , "c" : 2 } | {"a":true,"b":"x","c":2}
          {"\\u0061":1,"\\"ü":2}  | {"a":"é\\n"}             | {"a":"é\\n","\\"ü":2}
          """)
  void aPatchChangesOnlyWhatItNames(String target, String patch, String merged) {
    assertThat(merge(target, patch)).isEqualTo(merged);
  }

  @Test
  void numbersAndStringsAreCopiedAsTheyWereWritten() {
    String fields =
        "\"a\":1.10,\"b\":-0,\"c\":1e400,\"d\":[0.1000000000000000000001],\"e\":\"\\ud800\",\"f\":"
            + "9".repeat(900)
            + ",\"g\":\""
            + "long ".repeat(20_000)
            + "\",\"h\":2.50";

    assertThat(merge("{" + fields + "}", "{\"i\":3.0E+2}"))
        .isEqualTo("{" + fields + ",\"i\":3.0E+2}");
  }

  @Test
  void aByteOrderMarkAndUtf16AreRead() {
    MergePatch patch = new MergePatch(Buffer.buffer("{\"a\":\"ü\"}\r\n".getBytes(UTF_16)));

    assertThat(patch.applyTo(Buffer.buffer("\uFEFF{\"b\":1}")))
        .hasToString("{\"b\":1,\"a\":\"ü\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''            | is empty
          green         | is malformed at line 1
          {a:1}         | is malformed at line 1, column 2
          {"a":1        | is malformed
          {"a":[1,]}    | is malformed
          {"a":["\\x"]} | is malformed
          {"a":1,"a":2} | is malformed
          {} {}         | is malformed
          """)
  void textThatIsNotJsonIsRefused(String text, String problem) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> merge(text, "{}"))
        .withMessageStartingWith("must be JSON, but " + problem);
  }

  private static String nested(int levels) {
    return "{\"a\":".repeat(levels) + "1" + "}".repeat(levels);
  }

  @Test
  void aPatchAndAStoredValueMayHave256Levels() {
    assertThat(merge(nested(256), nested(256))).isEqualTo(nested(256));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> merge("{}", nested(257)))
        .withMessageContaining("more than 256 levels");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> merge(nested(257), "{}"))
        .withMessageContaining("more than 256 levels");
  }
}
