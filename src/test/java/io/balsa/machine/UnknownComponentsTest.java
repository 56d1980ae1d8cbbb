package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test is one command of code that lacks the component x. JSON has ' in place of ". */
class UnknownComponentsTest {
  private static final String ORDER =
      "{'lines':[{'item':'a','count':1,'x':1},{'item':'b','count':2,'x':2}]}";

  record Line(String item, int count) {}

  record Order(List<Line> lines) {}

  record Shelf(Line top, Optional<Line> spare, Map<String, Line> boxes) {}

  record Basket(Set<Line> lines) {}

  record Empty() {}

  sealed interface Status {}

  record Open(Line line) implements Status {}

  record Paid(Line line) implements Status {}

  @Removed("x")
  record Slim(String item) {}

  private final Codec.ValueConverter command = Codec.json().newValueConverter();

  private <T> T get(String key, String json, Class<T> type) {
    return command.decode(key, json.replace('\'', '"').getBytes(UTF_8), type);
  }

  private String put(String key, Object value) {
    return new String(command.encode(key, value), UTF_8).replace('"', '\'');
  }

  private String commit(String key, Object value) {
    String json = put(key, value);
    command.finish();
    return json;
  }

  private void assertRefused(Runnable step) {
    assertThatIllegalArgumentException()
        .isThrownBy(step::run)
        .withMessageContainingAll("record Line", "value of k", "@Removed(\"x\")");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "0",
        "''",
        "1.10",
        "123456789012345678901234567890e-3",
        "'é\\\\\\u000a'",
        "[[],{},'[',{'a':':','b':[true,false]}]"
      })
  void aChangedRecordKeepsTheExactValue(String value) {
    get("k", "{'x':" + value + ",'item':'a','count':1,'y':2}", Line.class);

    assertThat(commit("k", new Line("a", 2)))
        .isEqualTo("{'item':'a','count':2,'x':" + value + ",'y':2}");
  }

  @Test
  void aRecordWithoutComponentsKeepsThemToo() {
    get("k", "{'x':1}", Empty.class);

    assertThat(commit("k", new Empty())).isEqualTo("{'x':1}");
  }

  @Test
  void componentsAndMapKeysIdentifyNestedRecords() {
    get(
        "k",
        "{'top':{'x':1},'spare':{'x':2},'boxes':{'p':{'x':3},'q':{'x':4}},'x':5}",
        Shelf.class);
    Line line = new Line("a", 1);

    assertThat(commit("k", new Shelf(line, Optional.of(line), Map.of("q", line))))
        .isEqualTo(
            "{'top':{'item':'a','count':1,'x':1},'spare':{'item':'a','count':1,'x':2},"
                + "'boxes':{'q':{'item':'a','count':1,'x':4}},'x':5}");
  }

  @Test
  void unchangedElementsKeepThemWhenTheyMoveAndNewElementsGetNone() {
    List<Line> lines = get("k", ORDER, Order.class).lines();

    assertThat(commit("k", new Order(List.of(new Line("a", 1), lines.get(1), lines.get(0)))))
        .isEqualTo(
            "{'lines':[{'item':'a','count':1},{'item':'b','count':2,'x':2},"
                + "{'item':'a','count':1,'x':1}]}");
  }

  @Test
  void anElementCanBeChangedInPlace() {
    List<Line> lines = get("k", ORDER, Order.class).lines();

    assertThat(commit("k", new Order(List.of(lines.get(0), new Line("b", 9)))))
        .isEqualTo(ORDER.replace("'count':2", "'count':9"));
  }

  @Test
  void anElementCanBeDeletedAlsoAfterTheValueWasReadTwice() {
    Line second = get("k", ORDER, Order.class).lines().get(1);
    get("k", ORDER, Order.class);

    assertThat(commit("k", new Order(List.of(second))))
        .isEqualTo("{'lines':[{'item':'b','count':2,'x':2}]}");
  }

  @Test
  void aRecordKeepsThemUnderAnotherKeyAndInAnotherVariant() {
    Open open = (Open) get("k", "{'Open':{'line':{'item':'a','x':1}}}", Status.class);
    command.delete("k");

    assertThat(commit("paid", new Paid(open.line())))
        .isEqualTo("{'Paid':{'line':{'item':'a','count':0,'x':1}}}");
  }

  @Test
  void aCommandCanReadAndChangeItsOwnWrite() {
    get("k", "{'item':'a','x':1}", Line.class);
    get("k", put("k", new Line("a", 1)), Line.class);

    assertThat(commit("k", new Line("a", 2))).isEqualTo("{'item':'a','count':2,'x':1}");
  }

  @Test
  void oneKeyCanBeDeletedWhileAnotherIsChanged() {
    get("other", "{'item':'b'}", Line.class);
    get("k", "{'item':'a','x':1}", Line.class);
    command.delete("k");

    assertThat(commit("other", new Line("b", 1))).isEqualTo("{'item':'b','count':1}");
  }

  @Test
  void aRecordThatMayHaveBeenChangedAndMovedIsRefused() {
    get("k", "{'item':'a','x':1}", Line.class);
    put("other", new Line("a", 1));
    command.delete("k");

    assertRefused(command::finish);
  }

  @Test
  void anElementThatMayBeAnotherOneIsRefused() {
    List<Line> lines = get("k", ORDER, Order.class).lines();

    assertRefused(() -> commit("k", new Order(List.of(new Line("c", 1), lines.get(1)))));
  }

  @Test
  void anIndexIsNotTrustedAfterADeletion() {
    get("k", "{'lines':[{'item':'a','count':1,'x':1},{'item':'a','count':2}]}", Order.class);

    assertRefused(() -> commit("k", new Order(List.of(new Line("a", 3)))));
  }

  @Test
  void aComponentThatIsNotSetRefusesNothing() {
    get("k", "{'lines':[{'item':'a','x':0}]}", Order.class);

    assertThat(commit("k", new Order(List.of(new Line("c", 1)))))
        .isEqualTo("{'lines':[{'item':'c','count':1}]}");
  }

  @Test
  void aSetKeepsThemUnlessOnlyTheyTellItsElementsApart() {
    assertThat(commit("k", get("k", ORDER, Basket.class))).isEqualTo(ORDER);

    Basket merged = get("k", "{'lines':[{'item':'a','x':1},{'item':'a','x':2}]}", Basket.class);

    assertRefused(() -> commit("k", merged));
  }

  @Test
  void aRemovedComponentIsDropped() {
    get("k", "{'item':'a','x':1,'y':2}", Slim.class);

    assertThat(commit("k", new Slim("b"))).isEqualTo("{'item':'b','y':2}");
  }
}
