package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.FaultyProxy;
import io.balsa.kit.Http;
import io.balsa.kit.TestUsers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.openqa.selenium.Keys;

/** The live page never loses what a user typed, and never hides an outcome. */
@Tag("slow")
class PageEditingTest extends PageFixture {
  @BeforeEach
  void editAKey() {
    put("first", "old");
    put("second", "other");
    show("keys");
    browser.click("first");
    browser.awaitField("textarea", "old");
    browser.append("textarea", " typed");
  }

  @Test
  void keepsTheTextAfterAConflictAndOverwritesOnlyWhatWasShown() {
    putUnseen("theirs");
    browser.click("Save");
    browser.await("Rejected: the key was changed");
    proxy.releaseReads();

    browser.click("first");
    browser.await("theirs");
    assertThat(browser.field("textarea")).isEqualTo("old typed");
    assertThat(browser.barriers()).isEmpty();

    putUnseen("unseen");
    browser.click("Overwrite");
    proxy.awaitWrites(2);
    proxy.releaseReads();
    browser.await("unseen");
    assertThat(get("first").text()).isEqualTo("unseen");

    browser.click("Overwrite");
    browser.await("Key first: Saved.");
    assertThat(get("first").text()).isEqualTo("old typed");
  }

  @Test
  void theOriginalValueCanBeWrittenAfterAConflict() {
    putUnseen("theirs");
    browser.click("Save");
    proxy.awaitWrites(1);
    proxy.releaseReads();
    browser.await("This key was changed after you began to edit it.");

    browser.append("textarea", Keys.BACK_SPACE.toString().repeat(" typed".length()));

    assertThat(browser.clickable("Overwrite").isEnabled()).isTrue();
    put("first", "newer");
    browser.await("newer");
    browser.click("Overwrite");
    browser.await("Key first: Saved.");
    assertThat(get("first").text()).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void warnsThatOverwritingMakesALeasedKeyPermanent(boolean isCreatedAgain) {
    String lease = grant();
    putLeased("second", "leased", lease);
    browser.click("second");
    browser.awaitField("textarea", "leased");
    browser.append("textarea", "!");

    Http.send("DELETE", member.url() + "/v1/leases/" + lease, "");
    if (isCreatedAgain) {
      put("second", "permanent");
    }
    browser.click("second");

    String warning = "no longer has its lease " + lease + ", so overwriting makes it permanent.";
    browser.await(warning);
    browser.script("window.confirm = (question) => { window.asked = question; return false; }");
    browser.click("Overwrite");
    assertThat(browser.script("return window.asked")).asString().endsWith(warning);
    assertThat(proxy.answeredWrites()).isZero();
  }

  @Test
  void aSaveAfterTheDataWasErasedIsAConflictThatCanBeOverwritten() {
    FaultyProxy network = showThroughNetwork("keys?key=second");
    browser.append("textarea", " typed");

    restartEmpty(network, () -> put("second", "anew"));

    browser.click("Overwrite");
    browser.await("Key second: Saved.");
    assertThat(get("second").text()).isEqualTo("other typed");
  }

  @Test
  void anotherValueAtTheSameRevisionIsAConflict() {
    FaultyProxy network = showThroughNetwork("keys?key=second");
    browser.append("textarea", " typed");

    restartEmpty(network, () -> putAtRevision3("anew"));

    browser.await("This key was changed after you began to edit it.");
    assertThat(browser.texts("[aria-label=Value]")).containsExactly("anew");
    browser.click("Overwrite");
    browser.await("Key second: Saved.");
    assertThat(get("second").text()).isEqualTo("other typed");
  }

  @ParameterizedTest
  @CsvSource({"Save, 1", "Save, 20000", "Delete, 1"})
  void aWriteSparesAnUnseenValueAtTheSameRevision(String button, int length) {
    String start = "x".repeat(length);
    long revision = put("second", start + "seen");
    FaultyProxy network = showThroughNetwork("keys?key=second");
    browser.append("textarea", " typed");
    stall("v3/kv/range");

    restartEmpty(
        network,
        () -> {
          putAtRevision3("");
          assertThat(put("second", start + "anew")).isEqualTo(revision);
        });
    browser.click(button);

    browser.await("Rejected: the key was changed");
    assertThat(get("second").text()).isEqualTo(start + "anew");
  }

  @Test
  void aSaveSparesAnUnseenLeaseAtTheSameRevision() {
    FaultyProxy network = showThroughNetwork("keys?key=second");
    browser.append("textarea", " typed");
    stall("v3/kv/range");

    restartEmpty(
        network,
        () -> {
          put("first", "");
          putLeased("second", "other", grant());
        });
    assertThat(get("second").modRevision()).isEqualTo(3);
    browser.click("Save");

    browser.await("Rejected: the key was changed");
    assertThat(get("second").leaseId()).isNotNull();
  }

  private void putAtRevision3(String value) {
    put("first", "");
    assertThat(put("second", value)).isEqualTo(3);
  }

  @Test
  void savesAValueThatFillsMostOfARequest() {
    String value = ("x".repeat(999) + "\n").repeat(1_000);
    put("second", value);
    browser.click("second");
    browser.await("1,000,000 bytes");

    browser.append("textarea", "!");
    browser.click("Save");

    browser.await("Key second: Saved.");
    assertThat(get("second").text().equals(value + "!")).isTrue();
  }

  @Test
  void showsInvisibleCharactersAndSavesThemUnchanged() {
    String value =
        "a\u202eb\u200bc\u001bd\u2028e\u0085f\u00a0g\\u200bh\u034fi\u3164j\ufe0f\u2764\ufe0f";
    String shown =
        "a\\u202eb\\u200bc\\u001bd\\u2028e\\u0085f\u00a0g\\u200bh\\u034fi\\u3164j\\ufe0f\u2764\ufe0f";
    put("second", value);
    browser.click("second");
    browser.await(shown);

    browser.append("textarea", "!");
    browser.click("Save");

    browser.await("- " + shown + "\n+ " + shown + "!");
    assertThat(get("second").text()).isEqualTo(value + "!");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Discard my edit", "Save"})
  void theFocusStaysInTheEditorWhenAButtonGoes(String button) {
    browser.click(button);

    browser.await(
        "the focus is in the editor",
        () -> "editor".equals(browser.focused().getDomAttribute("class")));
  }

  @Test
  void keepsTheTextOfADeletedKeyUntilItIsDiscarded() {
    await(member.client().delete("first"));
    browser.await("This key was deleted after you began to edit it.");
    assertThat(browser.field("textarea")).isEqualTo("old typed");
    assertThat(asksBeforeLeaving()).isTrue();

    browser.click("Discard my edit");

    assertThat(browser.field("textarea")).isNull();
    assertThat(asksBeforeLeaving()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"second, 5 bytes", "Cluster, The only member is up"})
  void showsARefusalAfterTheUserHasMovedOn(String link, String textThere) {
    putUnseen("theirs");
    proxy.holdWrites();
    browser.click("Save");
    proxy.awaitWrites(1);
    proxy.releaseReads();
    browser.click(link);
    browser.await(textThere);

    proxy.release();

    browser.await("Rejected: the key was changed or deleted after you opened it.");
    browser.click("Keys");
    browser.await("no key is open", () -> browser.field("textarea") == null);
    browser.await("Unsaved edits: first");
    browser.click("first");
    browser.awaitField("textarea", "old typed");
  }

  @Test
  void keepsWhatIsTypedDuringASlowSave() {
    proxy.holdWrites();
    browser.click("Save");
    proxy.awaitWrites(1);
    browser.append("textarea", " later");

    proxy.release();

    browser.await("+ old typed");
    browser.type("!");
    assertThat(browser.field("textarea")).isEqualTo("old typed later!");
    browser.click("Save");
    browser.await("+ old typed later!");
  }

  @Test
  void confirmsASaveAndADeletion() {
    browser.click("Save");
    browser.await("Key first: Saved.");
    browser.await("+ old typed");
    assertThat(asksBeforeLeaving()).isFalse();

    browser.click("Delete");
    browser.await("Key first: Deleted.");
    assertThat(get("first")).isNull();
  }

  @Test
  void aDoubleClickAddsOneKey() {
    browser.append("[name=key]", "third");
    browser.append("[name=value]", "new");
    proxy.holdWrites();

    browser.actions().doubleClick(browser.clickable("Add")).perform();
    proxy.release();

    browser.awaitField("textarea", "new");
    assertThat(browser.text()).doesNotContain("Rejected").contains("Key third: Added.");
    assertThat(proxy.answeredWrites()).isEqualTo(1);
    assertThat(browser.clickable("Add").isEnabled()).as("for a slower second click").isFalse();
  }

  @Test
  void keepsAllTextWhenALoginBecomesNecessary() {
    browser.append("[name=value]", "half");
    new TestUsers(member.url()).enable();

    browser.logIn("root", "rootpw");

    browser.awaitField("textarea", "old typed");
    assertThat(browser.field("[name=value]")).isEqualTo("half");
  }

  @ParameterizedTest
  @ValueSource(strings = {".", ".."})
  void editsKeysThatAUrlCannotSpell(String key) {
    put(key, "dots");
    browser.reload();

    browser.click(key);
    browser.awaitField("textarea", "dots");
    browser.append("textarea", "!");
    browser.click("Save");

    browser.await("+ dots!");
    assertThat(get(key).text()).isEqualTo("dots!");
  }

  /** Changes the open key, and keeps the page from reading it until the reads are released. */
  private void putUnseen(String value) {
    proxy.holdReads(uri -> uri.equals("/v3/kv/range"));
    put("first", value);
  }

  private static boolean asksBeforeLeaving() {
    return (Boolean)
        browser.script("return !dispatchEvent(new Event('beforeunload', { cancelable: true }))");
  }
}
