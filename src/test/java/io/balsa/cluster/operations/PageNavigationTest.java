package io.balsa.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TestJobs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/** The live page works by keyboard, fits a laptop, and keeps its state in the address. */
@Tag("slow")
class PageNavigationTest extends PageFixture {
  @Test
  void theSkipLinkStaysInTheView() {
    show("keys");
    browser.await("0 keys");

    browser.type(Keys.TAB, Keys.ENTER, Keys.TAB);

    assertThat(browser.focused().getDomAttribute("name")).isEqualTo("prefix");
    assertThat(browser.script("return location.hash")).isEqualTo("#/keys");
  }

  @Test
  void aValueIsOneTabFromItsKey() {
    times(100, i -> member.client().put("key-" + (100 + i), "value " + i));
    show("keys");
    browser.await("100 keys");
    for (int i = 0; i < 20 && !browser.focused().getText().equals("key-100"); i++) {
      browser.type(Keys.TAB);
    }

    browser.type(Keys.ENTER);
    browser.awaitField("textarea", "value 0");
    browser.type(Keys.TAB);
    assertThat(browser.focused().getTagName()).isEqualTo("textarea");

    browser.actions().keyDown(Keys.SHIFT).sendKeys(Keys.TAB).keyUp(Keys.SHIFT).perform();
    browser.type(Keys.END, Keys.ARROW_UP, Keys.ENTER);
    browser.awaitField("textarea", "value 98");
  }

  @Test
  void reloadAndBackKeepThePageAndTheOpenKey() {
    times(102, i -> member.client().put("app/key-" + (100 + i), "value " + i));
    show("keys?prefix=app/");
    browser.await("Page 1: 100 keys");
    browser.click("Next");
    browser.click("key-200");
    browser.awaitField("textarea", "value 100");
    browser.click("key-201");
    browser.awaitField("textarea", "value 101");

    browser.reload();
    browser.awaitField("textarea", "value 101");
    browser.await("Page 2: 2 keys");

    browser.back();
    browser.awaitField("textarea", "value 100");
    assertThat(browser.field("[name=prefix]")).isEqualTo("app/");
  }

  @Test
  void reloadAndBackKeepTheWatchedPrefix() {
    show("watch");
    browser.append("[name=prefix]", "app/?\n");
    browser.await("Received all changes");

    browser.reload();
    browser.awaitField("[name=prefix]", "app/?");
    browser.click("Cluster");
    browser.await("The only member is up");
    browser.back();

    browser.await("Received all changes");
    assertThat(browser.field("[name=prefix]")).isEqualTo("app/?");
  }

  @Test
  void aWatchGoesOnAfterAVisitToAnotherView() {
    show("watch?prefix=a/");
    browser.await("Received all changes");
    put("a/1", "before");
    browser.await("before");
    browser.click("Keys");
    browser.await("1 folder");
    put("a/2", "between");

    browser.back();

    browser.await("Watching since revision 1. Received all changes up to revision 3.");
    browser.click("Keys");
    browser.await("1 folder");
    browser.click("Watch");
    browser.await("Watching since revision 1. Received all changes up to revision 3.");
    assertThat(browser.texts("[data-title=Value]")).containsExactly("between", "before");
  }

  @Test
  void aStoppedWatchStaysStoppedAndKeepsItsRows() {
    show("watch?prefix=a/");
    browser.await("Received all changes");
    put("a/1", "before");
    browser.await("before");
    browser.click("Stop");
    browser.click("Keys");
    browser.await("1 folder");

    browser.back();

    browser.await("Not watching.");
    assertThat(browser.texts("[data-title=Value]")).containsExactly("before");
  }

  @Test
  void aLongValueInAWatchIsCutBetweenCharactersAndCanBeUnfolded() {
    String start = "x".repeat(157);
    String value = start + "👩‍💻" + "y".repeat(40);
    show("watch?prefix=a/");
    browser.await("Received all changes");
    put("a/1", value);
    put("a/2", "z".repeat(20_001));
    browser.await("up to revision 3.");

    browser.click(start + "…");
    browser.click("z".repeat(160) + "…");

    browser.await(value);
    browser.await("The rest is too long to keep here.");
    assertThat(browser.barriers()).isEmpty();
    assertThat(browser.overflowing()).isEmpty();
    browser.resize(390, 800);
    assertThat(browser.overflowing()).isEmpty();
  }

  @Test
  void anUnknownRouteShowsTheCluster() {
    show("constructor");

    browser.await("The only member is up");
  }

  @Test
  void aSelectionInTheTableOfMembersOutlivesARefresh() {
    show("cluster");
    browser.await("The only member is up");
    browser.script("getSelection().selectAllChildren(document.querySelector('.url'))");

    String revision = Long.toString(put("key", "value"));
    browser.await("a refresh", () -> browser.texts("[data-title=Revision]").contains(revision));

    assertThat(browser.script("return getSelection().toString()")).isEqualTo(member.url());
  }

  /** The responses are changed on their way into the page, to those of a member in Kubernetes. */
  @Test
  void theTablesOfMembersAndJobsFitALaptop() {
    new TestJobs(member.client())
        .fail("nightly-reconciliation-of-open-invoices", 3, "connection refused ".repeat(20));
    show("watch");
    browser.await("Not watching");
    browser.script(
        """
        const real = fetch;
        const name = "checkout-service-7d9f8b6c5d-x2x4z";
        window.fetch = async (path, options) => {
          const body = await (await real(path, options)).json();
          if (path.endsWith("v1/members")) {
            const clientUrls = [`https://${name}.checkout.production.svc.cluster.local:2379`];
            Object.assign(body.members[0], { name, zone: "eu-central-1a", clientUrls });
          } else if (path.endsWith("v1/status")) {
            Object.assign(body, { revision: 12_000_345_678, watches: 12_000, requestsFailed: 120_000 });
          }
          body.jobs?.forEach(job => {
            job.lastFailure.instance = `${name} pid 4711`;
            job.lastSuccess = job.running = job.lastFailure;
            job.nextMillis = Date.now() + 2 * 86_400_000;
          });
          return Response.json(body);
        };
        """);

    browser.click("Cluster");

    browser.await("Run now");
    assertThat(browser.overflowing()).isEmpty();
    assertThat(browser.barriers()).isEmpty();
  }
}
