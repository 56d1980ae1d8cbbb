package io.balsa.cluster.operations;

import static io.balsa.kit.Await.until;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.deque.html.axecore.results.Rule;
import com.deque.html.axecore.selenium.AxeBuilder;
import io.balsa.kit.Await;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogType;

/** A real browser without a window. */
final class Browser implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final ChromeDriver driver;

  private Browser(ChromeDriver driver) {
    this.driver = driver;
  }

  /** Starts it; skips the test where it is not installed. */
  static Browser open() {
    Optional<File> chromium = program("chromium");
    Optional<File> driver = program("chromedriver");
    boolean isInstalled = chromium.isPresent() && driver.isPresent();
    if (!isInstalled) {
      System.out.println("skipped: no chromium and chromedriver (Debian package chromium-driver)");
    }
    assumeTrue(isInstalled, "no chromium and chromedriver");
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(chromium.orElseThrow())
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-proxy-server",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost");
    options.setAcceptInsecureCerts(true); // The tests sign their own certificates.
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox"); // It does not start as root otherwise.
    }
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(driver.orElseThrow())
            .usingAnyFreePort()
            .build();
    return new Browser(new ChromeDriver(service, options));
  }

  private static Optional<File> program(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(directory -> Path.of(directory, name).toFile())
        .filter(File::canExecute)
        .findFirst();
  }

  void go(String url) {
    driver.get(url);
  }

  /** Sets the size of the viewport: a window cannot be as narrow as a phone. */
  void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /** Runs the steps while another window shows a URL, once that window has shown the text. */
  void beside(String url, String text, Runnable steps) {
    String first = driver.getWindowHandle();
    String second = driver.switchTo().newWindow(WindowType.WINDOW).getWindowHandle();
    try {
      go(url);
      await(text);
      driver.switchTo().window(first);
      steps.run();
    } finally {
      driver.switchTo().window(second).close();
      driver.switchTo().window(first);
    }
  }

  void reload() {
    driver.navigate().refresh();
  }

  void back() {
    driver.navigate().back();
  }

  /** Waits until the page shows a text. */
  void await(String text) {
    await("the page shows " + text, () -> text().contains(text));
  }

  /** Waits for a condition, and describes the page if it does not come true. */
  void await(String what, BooleanSupplier condition) {
    try {
      until(what, LIMIT, condition);
    } catch (AssertionError late) {
      throw new AssertionError(
          "%s; it shows:%n%s%n%s".formatted(late.getMessage(), text(), requests()), late);
    }
  }

  /** Waits until the field that a CSS selector finds has this text. */
  void awaitField(String selector, String text) {
    await(selector + " has the text " + text, () -> text.equals(field(selector)));
  }

  /** Returns the text in a field, or null if there is no such field. */
  String field(String selector) {
    return (String) script("return document.querySelector(arguments[0])?.value", selector);
  }

  /** Returns the tables, and the page itself, if they are wider than their place. */
  List<?> overflowing() {
    return (List<?>)
        script(
            """
            return [...document.querySelectorAll("html, nav, .scroll")]
              .filter(each => each.scrollWidth > each.clientWidth)
              .map(each => `${each.ariaLabel ?? each.tagName} ${each.scrollWidth} px`);
            """);
  }

  /** The page has one message for a timeout, a lost connection and a bad body; these differ. */
  private String requests() {
    Object last =
        script(
            """
            return performance.getEntriesByType("resource").slice(-5).map(each =>
              `${each.name}: status ${each.responseStatus}, ${each.encodedBodySize} bytes`
                + ` in ${Math.round(each.duration)} ms`).join("\\n");
            """);
    return "Last recorded requests:%n%s%nConsole: %s"
        .formatted(last, driver.manage().logs().get(LogType.BROWSER).getAll());
  }

  /** What the page shows, as a person reads it. */
  String text() {
    return String.valueOf(script("return document.body.innerText"));
  }

  /** The text of each element that a CSS selector finds, on one line. */
  List<String> texts(String selector) {
    List<?> found =
        (List<?>)
            script(
                "return [...document.querySelectorAll(arguments[0])].map(each => each.innerText)",
                selector);
    return found.stream().map(text -> text.toString().strip().replaceAll("\\s+", " ")).toList();
  }

  Object script(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  /** Types keys, as at a keyboard. */
  void type(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  WebElement focused() {
    return driver.switchTo().activeElement();
  }

  /** Clicks the link, button or summary whose first line is this text. */
  void click(String text) {
    WebElement target = clickable(text);
    script("arguments[0].scrollIntoView({ block: 'center' })", target); // Clear of sticky messages.
    target.click();
  }

  /** Returns a link, button or summary like {@link #click}, once it is shown. */
  WebElement clickable(String text) {
    String find =
        "return [...document.querySelectorAll('a, button, summary')].find(each => each.checkVisibility() && each.innerText.split('\\n')[0] === arguments[0])";
    return Await.value(
        "something to click: " + text,
        LIMIT,
        () -> Optional.ofNullable((WebElement) script(find, text)));
  }

  /** Begins a sequence of actions of the mouse or the keyboard. */
  Actions actions() {
    return new Actions(driver);
  }

  /** Fills in the login form, and sends it. */
  void logIn(String user, String password) {
    append("[name=user]", user);
    append("[name=password]", password + "\n");
  }

  /** Types at the end of the field that a CSS selector finds. */
  void append(String selector, String text) {
    Await.value(
            "a field " + selector,
            LIMIT,
            () -> driver.findElements(By.cssSelector(selector)).stream().findFirst())
        .sendKeys(text);
  }

  /** What keeps people with disabilities from using the page: serious findings only. */
  List<String> barriers() {
    return new AxeBuilder()
        .analyze(driver).getViolations().stream()
            .filter(rule -> List.of("serious", "critical").contains(rule.getImpact()))
            .map(Rule::toString)
            .toList();
  }

  @Override
  public void close() {
    driver.quit();
  }
}
