package io.balsa.cluster.operations;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.LockOptions;
import io.balsa.client.Routine;
import io.balsa.kit.Await;
import io.balsa.kit.FaultyProxy;
import io.balsa.kit.TestUsers;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/**
 * The live page shows the locks that the command line lists, and keeps still while it refreshes.
 */
@Tag("slow")
class PageLocksTest extends PageFixture {
  private static final String NAMES = "[aria-label=Locks] [data-title=Name]";

  @Test
  void showsTheLockOfAnHttpClientAndNoOrdinaryKey() {
    String lease = grant();
    putLeased("balsa/lock/nightly/worker-1", "web-1", lease);
    putLeased("services/api/" + lease, "10.0.0.1", lease);

    show("leases");

    browser.await("Break");
    assertThat(browser.texts(NAMES)).containsExactly("nightly");
    browser.click("Break");
    browser.await("The lock nightly: Taken from web-1.");
    assertThat(get("balsa/lock/nightly/worker-1")).isNull();
  }

  @Test
  void showsTheLocksOfAllLeases() {
    for (int i = 0; i < 210; i++) {
      String lease = grant();
      putLeased("balsa/lock/order-" + i + "/" + lease, "web-1", lease);
    }

    show("leases");

    browser.await("The first 200 of 210 leases");
    browser.await("Break");
    assertThat(browser.texts(NAMES)).hasSize(210);
  }

  @Test
  void locksDoNotWaitForTheKeysOfLeases() {
    for (int i = 0; i < 200; i++) {
      grant();
    }
    FaultyProxy network = FaultyProxy.start(vertx, member.port());
    network.delay(40);
    browser.go(network.url() + "/#/leases");
    browser.await("200 leases");
    browser.script("performance.clearResourceTimings()");

    put("balsa/lock/nightly/1", "web-1");
    browser.await("web-1");
    put("balsa/lock/nightly/2", "web-2");
    browser.await("web-2");

    String count =
        "return performance.getEntriesByType('resource').filter(each => each.name.includes('/v1/leases/')).length";
    assertThat((Long) browser.script(count)).as("leases that were read meanwhile").isLessThan(150);
  }

  @Test
  void saysHowOldTheKeysOfLeasesAre() {
    putLeased("leased", "", grant());
    show("leases");
    browser.await("leased");

    proxy.holdReads(uri -> uri.startsWith("/v1/leases/"));
    browser.await("Keys as of ");
    proxy.releaseReads();

    browser.await("the keys are current", () -> !browser.text().contains("Keys as of "));
  }

  @Test
  void aLateBreakSaysThatTheHolderHasChanged() {
    put("balsa/lock/nightly/1", "web-1");
    put("balsa/lock/nightly/2", "web-2");
    show("leases");
    browser.await("Break");
    stall("v1/lo");

    await(member.client().delete("balsa/lock/nightly/1"));
    browser.click("Break");

    browser.await("The lock nightly: Rejected: the holder has changed");
    assertThat(get("balsa/lock/nightly/2")).isNotNull();
  }

  @Test
  void aBreakSparesAnotherHolderWithTheSameKeyAndToken() {
    put("balsa/lock/nightly/1", "web-1");
    FaultyProxy network = showThroughNetwork("leases");
    browser.await("Break");
    stall("v1/lo");

    restartEmpty(network, () -> put("balsa/lock/nightly/1", "web-2"));
    browser.click("Break");

    browser.await("Rejected: the holder has changed");
    assertThat(get("balsa/lock/nightly/1")).isNotNull();
  }

  @Test
  void breaksALockWhoseValueIsListedOnlyInPart() {
    put("balsa/lock/nightly/1", "€".repeat(1_000));
    show("leases");

    browser.click("Break");

    browser.await("Taken from ");
    assertThat(get("balsa/lock/nightly/1")).isNull();
  }

  @Test
  void showsEachKindUnderTheNameThatItsUserWrote() {
    LockOptions options = new LockOptions().setHolder("web-1");
    await(member.client().lock("<b>orders</b>/4 2", options));
    await(member.client().permit("exports", 2, options));
    put("balsa/job/billing/lock/1", "web-2");
    put("balsa/election/leader/1", "web-3");

    show("leases");

    browser.await("Break");
    assertThat(browser.texts(NAMES))
        .containsExactly("<b>orders</b>/4 2", "billing", "exports", "leader");
    assertThat(browser.texts("[data-title=Kind]"))
        .containsExactly("lock", "job", "semaphore", "election");
  }

  @Test
  void showsWhoOwnsEachPartition() {
    Routine routine =
        member
            .client()
            .partitions("mail/out", 4)
            .whileOwning(
                new LockOptions().setHolder("web-1"),
                scope -> {
                  Promise<Void> work = Promise.promise();
                  scope.cancelled().onComplete(cancelled -> work.complete());
                  return work.future();
                });

    show("leases");

    List<String> row = List.of("mail/out", "0-3", "web-1", "web-1");
    browser.await("one owner", () -> browser.texts("[aria-label=Partitions] td").equals(row));
    assertThat(browser.texts(NAMES)).isEmpty();
    assertThat(browser.barriers()).isEmpty();
    await(routine.close());
  }

  @Test
  void saysWhichKindsTheUserMayNotRead() {
    put("balsa/lock/nightly/1", "web-1");
    put("balsa/election/secret/1", "web-2");
    TestUsers users = new TestUsers(member.url()).enable();
    users.permit(users.token("root"), "READ", "balsa/lock/", "balsa/lock0");

    show("leases");
    browser.logIn("u", "upw");

    browser.await("The elections cannot be read: ");
    assertThat(browser.texts(NAMES)).containsExactly("nightly");
  }

  @Test
  void aRefreshKeepsTheFocusTheSelectionAndAClickThatHasBegun() {
    String lease = grant();
    putLeased("balsa/lock/nightly/" + lease, "web-1", lease);
    show("leases");
    WebElement button = browser.clickable("Break");
    browser.actions().clickAndHold(button).perform();
    browser.script(
        "getSelection().selectAllChildren(document.querySelector('[data-title=\"Held by\"] code'))");

    putLeased("balsa/lock/earlier/" + lease, "web-3", lease);
    browser.await("web-3");

    assertThat(browser.script("return getSelection().toString()")).isEqualTo("web-1");
    assertThat(browser.focused()).isEqualTo(button);
    browser.actions().release().perform();
    browser.await("Taken from web-1.");
  }

  @Test
  void theFocusDoesNotPassToTheBreakButtonOfTheNextHolder() {
    put("balsa/lock/nightly/1", "web-1");
    put("balsa/lock/nightly/2", "web-2");
    show("leases");
    browser.script("arguments[0].focus()", browser.clickable("Break"));

    await(member.client().delete("balsa/lock/nightly/1"));
    browser.await("nobody");

    assertThat(browser.focused().getTagName()).isEqualTo("tbody");
  }

  @Test
  void theFocusMovesToTheNextRowAfterABreak() {
    List.of("a", "b", "c").forEach(name -> put("balsa/lock/" + name + "/1", "web-" + name));
    show("leases");
    browser.await("Break");

    browser.append("[aria-label='Break: lock b']", Keys.ENTER.toString());
    browser.await("b is free", () -> browser.texts(NAMES).equals(List.of("a", "c")));

    assertThat(browser.texts("tr:focus [data-title=Name]")).containsExactly("c");
    browser.click("Dismiss");
    assertThat(browser.focused().getTagName()).isEqualTo("main");
  }

  @Test
  void tokensAndRevisionsHaveNoSeparators() {
    times(1_000, _ -> member.client().put("key", ""));
    put("balsa/lock/nightly/1", "web-1");

    show("leases");
    browser.await("Break");
    assertThat(browser.texts("[data-title=Token]")).containsExactly("1002");

    browser.click("Cluster");
    browser.await("The only member is up");
    assertThat(browser.texts("[data-title=Revision]")).containsExactly("1002");
  }

  @Test
  void atMostTwoReadsWaitForTheCluster() {
    put("balsa/lock/nightly/1", "web-1");
    proxy.holdReads(uri -> uri.startsWith("/v1/locks") || uri.startsWith("/v1/partitions"));
    show("leases");

    browser.await("reads wait", () -> proxy.heldReads() >= 2);
    Await.never("a third read waits", Duration.ofSeconds(1), () -> proxy.heldReads() > 2);
    proxy.releaseReads();

    browser.await("web-1");
  }

  @Test
  void aLongNameLeavesBreakInSight() {
    String lease = grant();
    String holder = "shop-7d9f8b6c5d-x2x4z.eu-central-1.compute.internal pid 4711";
    putLeased("balsa/lock/" + "n".repeat(128) + "/" + lease, holder, lease);
    putLeased("balsa/lock/" + "n".repeat(128) + "/" + lease + "-2", holder, lease);

    show("leases");

    browser.await("Break");
    assertThat(browser.overflowing()).isEmpty();
    browser.resize(390, 800);
    assertThat(browser.overflowing()).isEmpty();
  }
}
