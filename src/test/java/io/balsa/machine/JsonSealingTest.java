package io.balsa.machine;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests values whose type was sealed or unsealed since they were stored. JSON has ' for ". */
class JsonSealingTest {
  interface Plain {
    record Account(long balance, long limit) {}

    record Bank(
        Plain.Account main,
        Optional<Plain.Account> spare,
        List<Plain.Account> all,
        Map<String, Plain.Account> byName) {}

    @EncodedAs("Account")
    record Renamed(long balance) {}
  }

  interface Sealed {
    sealed interface Stored {}

    sealed interface Active extends Sealed.Stored {}

    record Account(long balance, long limit) implements Sealed.Active {}

    record Closed(String reason) implements Sealed.Stored {}

    record Bank(
        Sealed.Account main,
        Optional<Sealed.Account> spare,
        List<Sealed.Account> all,
        Map<String, Sealed.Account> byName) {}

    record Ledger(Sealed.Stored main, Map<String, Sealed.Stored> byName, List<Sealed.Stored> all) {}
  }

  sealed interface Event {}

  @EncodedAs("user")
  record User(String name) implements Event {}

  @EncodedAs("login")
  record Login(User user, Map<String, Long> login) implements Event {}

  @EncodedAs("limits")
  record Limits(Map<String, Long> limits) {}

  private final Codec codec = Codec.json();

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(UTF_8);
  }

  private static String text(byte[] json) {
    return new String(json, UTF_8).replace('"', '\'');
  }

  private <T> T read(String json, Class<T> type) {
    return codec.decode(bytes(json), type);
  }

  private void assertBad(String json, Class<?> type, String message) {
    for (Codec each : List.of(codec, Codec.jsonWithDefaults(new Sealed.Account(1, 2)))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> each.decode(bytes(json), type))
          .satisfies(bad -> assertThat(bad.getMessage().replace('"', '\'')).contains(message));
    }
  }

  @Test
  void eachClassWritesItsOwnForm() {
    assertThat(text(codec.encodeValue(new Plain.Account(5, 9))))
        .isEqualTo("{'balance':5,'limit':9}");
    assertThat(text(codec.encodeValue(new Sealed.Account(5, 9))))
        .isEqualTo("{'Account':{'balance':5,'limit':9}}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'balance':5,'limit':9}", "{'Account':{'balance':5,'limit':9}}"})
  void aRecordsClassReadsBothFormsOfAValueOrCommand(String json) {
    assertThat(read(json, Plain.Account.class)).isEqualTo(new Plain.Account(5, 9));
    assertThat(read(json, Sealed.Account.class)).isEqualTo(new Sealed.Account(5, 9));
    assertThat(read(json, Plain.Renamed.class)).isEqualTo(new Plain.Renamed(5));
    assertThat(codec.decodeCommand(bytes(json), Plain.Account.class).balance()).isEqualTo(5);
    assertThat(codec.decodeCommand(bytes(json), Sealed.Account.class).balance()).isEqualTo(5);
    assertThat(codec.decode(json.replace('\'', '"').getBytes(UTF_16), Plain.Account.class))
        .isEqualTo(new Plain.Account(5, 9));
  }

  /** The list is longer than the parser's buffer. */
  @Test
  void bothFormsAreReadInComponentsOptionalsListsAndMaps() {
    Plain.Account bare = new Plain.Account(5, 9);
    Sealed.Account wrapped = new Sealed.Account(5, 9);
    var plain =
        new Plain.Bank(bare, Optional.of(bare), Collections.nCopies(999, bare), Map.of("é", bare));
    var sealed =
        new Sealed.Bank(
            wrapped, Optional.of(wrapped), Collections.nCopies(999, wrapped), Map.of("é", wrapped));

    assertThat(codec.decode(codec.encodeValue(plain), Sealed.Bank.class)).isEqualTo(sealed);
    assertThat(codec.decode(codec.encodeValue(sealed), Plain.Bank.class)).isEqualTo(plain);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'balance':5}", "{'Account':{'balance':5}}"})
  void onlyAnOmittedComponentOfATypedValueTakesItsDefault(String json) {
    Codec plain = Codec.jsonWithDefaults(new Plain.Account(1, 2));
    Codec sealed = Codec.jsonWithDefaults(new Sealed.Account(1, 2));

    assertThat(plain.decode(bytes(json), Plain.Account.class)).isEqualTo(new Plain.Account(5, 2));
    assertThat(sealed.decode(bytes(json), Sealed.Account.class))
        .isEqualTo(new Sealed.Account(5, 2));
    assertThat(plain.warnings(bytes(json), Plain.Account.class)).isEmpty();
    assertThat(sealed.warnings(bytes(json), Sealed.Account.class)).isEmpty();
  }

  @Test
  void commandsOfBothReleasesAddToOneBalanceAndKeepItsUnknownComponent() {
    Codec.ValueConverter old = codec.newValueConverter();
    byte[] stored = bytes("{'Account':{'balance':500,'frozen':true}}");
    long balance = old.decode("ann", stored, Plain.Account.class).balance();
    stored = old.encode("ann", new Plain.Account(balance + 1, 0));
    old.finish();
    assertThat(text(stored)).isEqualTo("{'balance':501,'limit':0,'frozen':true}");

    Codec.ValueConverter upgraded = codec.newValueConverter();
    balance = upgraded.decode("ann", stored, Sealed.Account.class).balance();
    stored = upgraded.encode("ann", new Sealed.Account(balance + 1, 0));
    upgraded.finish();
    assertThat(text(stored)).isEqualTo("{'Account':{'balance':502,'limit':0,'frozen':true}}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'Account':{'balance':7},'balance':5,'limit':0} | 5 | 'Account':{'balance':7}
          {'balance':5,'limit':0,'Account':{'balance':7}} | 5 | 'Account':{'balance':7}
          {'Account':{'Account':{'balance':7}}}           | 0 | 'Account':{'balance':7}
          {'Account':7}                                   | 0 | 'Account':7
          {'Other':{'balance':7}}                         | 0 | 'Other':{'balance':7}
          """)
  void aPlainRecordKeepsAnyOtherUnknownField(String json, long balance, String kept) {
    Codec.ValueConverter command = codec.newValueConverter();

    Plain.Account account = command.decode("ann", bytes(json), Plain.Account.class);

    assertThat(text(command.encode("ann", account)))
        .isEqualTo("{'balance':" + balance + ",'limit':0," + kept + "}");
  }

  @Test
  void aComponentMayHaveTheNameOfARecord() {
    Login login = new Login(new User("ann"), Map.of("tries", 2L));

    assertThat(read("{'limits':{'a':1}}", Limits.class)).isEqualTo(new Limits(Map.of("a", 1L)));
    assertThat(codec.decode(codec.encodeValue(login), Login.class)).isEqualTo(login);
    assertThat(read("{'login':{'tries':2},'user':{'name':'ann'}}", Login.class)).isEqualTo(login);
    assertBad("{'user':{'name':'ann'}}", Login.class, "expected an object with one of [login]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'Closed':{'reason':'x'}}", "{'Closed':{}}", "{'Frozen':{'balance':5}}"})
  void aVariantsClassRefusesAnotherVariant(String json) {
    assertBad(json, Sealed.Account.class, "expected an object with one of [Account]");
  }

  @Test
  void aSealedTypeRefusesAValueThatNamesNoVariant() {
    String advice =
        "expected an object with one of [Account, Closed]; if the value was stored before";

    assertBad("{'balance':5,'limit':9}", Sealed.Stored.class, advice);
    assertBad("{'main':{'balance':5}}", Sealed.Ledger.class, advice);
    assertBad("{'all':[{'balance':5}]}", Sealed.Ledger.class, advice);
    assertBad("{'byName':{'a':{'balance':5}}}", Sealed.Ledger.class, advice);
    assertBad("{}", Sealed.Stored.class, "expected an object with one of [Account, Closed]");
  }

  @Test
  void twoVariantsAreBadAndTheMessageHasAPatchThatRemovesEach() {
    String two = "{'Account':{'balance':5},'Closed':{'reason':'x'}}";

    assertBad(
        two,
        Sealed.Stored.class,
        "found both 'Account' and 'Closed', expected only one of them: to remove 'Account', apply"
            + " the merge patch {'Account':null}; to remove 'Closed' instead, apply {'Closed':null}");
    assertBad("{'main':" + two + "}", Sealed.Ledger.class, "patch {'main':{'Account':null}}");
    assertBad(
        "{'byName':{'a/b':" + two + "}}",
        Sealed.Ledger.class,
        "patch {'byName':{'a/b':{'Account':null}}}");
    assertBad("{'all':[" + two + "]}", Sealed.Ledger.class, "write the whole list again");
    assertBad("{'Gone':{'a':[1]},'Closed':{}}", Sealed.Stored.class, "patch {'Gone':null}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'Account':{'balance':5},'limit':9}   | {'limit':null}
          {'balance':5,'Account':{'limit':9}}   | {'Account':null}
          {'Account':{'balance':5},'Closed':{}} | {'Closed':null}
          {'Closed':{},'Account':{'balance':5}} | {'Closed':null}
          """)
  void aRecordsClassRefusesAWrapperBesideOtherFields(String json, String patch) {
    assertBad(json, Plain.Account.class, "patch " + patch);
    assertBad(json, Sealed.Account.class, "patch " + patch);
    assertBad("{'main':" + json + "}", Plain.Bank.class, "patch {'main':" + patch + "}");
    assertBad("{'main':" + json + "}", Sealed.Bank.class, "patch {'main':" + patch + "}");
  }

  @Test
  void aVariantsClassRefusesAnotherVariantBesideItsComponents() {
    assertBad("{'balance':5,'limit':9,'Closed':{}}", Sealed.Account.class, "patch {'Closed':null}");
  }
}
