package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TestUsers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
    put("first", "theirs");
    browser.click("Save");
    browser.await("Rejected: the key was changed");

    browser.click("first");
    browser.await("theirs");
    assertThat(browser.field("textarea")).isEqualTo("old typed");
    assertThat(browser.barriers()).isEmpty();

    put("first", "unseen");
    browser.click("Overwrite");
    browser.await("unseen");
    assertThat(get("first").text()).isEqualTo("unseen");

    browser.click("Overwrite");
    browser.await("Key first: Saved.");
    assertThat(get("first").text()).isEqualTo("old typed");
  }

  @Test
  void keepsTheTextOfADeletedKeyUntilItIsDiscarded() {
    await(member.client().delete("first"));
    browser.click("Save");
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
    put("first", "theirs");
    proxy.holdWrites();
    browser.click("Save");
    proxy.awaitWrites(1);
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

  private static boolean asksBeforeLeaving() {
    return (Boolean)
        browser.script("return !dispatchEvent(new Event('beforeunload', { cancelable: true }))");
  }
}
