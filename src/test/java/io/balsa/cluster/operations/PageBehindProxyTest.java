package io.balsa.cluster.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TestKeys;
import io.balsa.kit.TestUsers;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PfxOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Visits each view through TLS, a path prefix and a login. This is the browser test of .ci/run. */
@Tag("extended")
class PageBehindProxyTest extends PageFixture {
  @Test
  void everyViewWorksAndIsAccessible() throws Exception {
    put("config", "one");
    putLeased("balsa/lock/orders%252F42/worker-1", "web-1", grant());
    new TestUsers(member.url()).enable();
    PfxOptions key =
        new PfxOptions()
            .setPath(TestKeys.make(directory, "proxy").toString())
            .setPassword(TestKeys.PASSWORD);
    HttpServerOptions tls = new HttpServerOptions().setSsl(true).setKeyCertOptions(key);
    proxy = new PageProxy(vertx, member.port(), "/ops/balsa", tls);

    show("keys?key=config");
    browser.logIn("root", "rootpw");
    browser.append("textarea", " two");
    browser.click("Save");
    browser.await("Key config: Saved.");
    browser.await("+ one two");
    assertThat(browser.barriers()).as("keys").isEmpty();

    browser.click("Watch");
    browser.await("Not watching");
    browser.append("[name=prefix]", "balsa/\n");
    browser.await("Received all changes");
    assertThat(browser.barriers()).as("watch").isEmpty();

    browser.click("Leases and locks");
    browser.await("orders/42");
    assertThat(browser.barriers()).as("leases").isEmpty();

    browser.click("Cluster");
    browser.await("The only member is up");
    assertThat(browser.barriers()).as("cluster").isEmpty();

    browser.click("Log out");
    browser.await("Log in");
    assertThat(browser.text()).doesNotContain("Saved");
  }
}
