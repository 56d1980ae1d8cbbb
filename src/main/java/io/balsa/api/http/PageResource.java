package io.balsa.api.http;

import io.balsa.data.Checks;
import io.balsa.port.WebAccess;
import io.balsa.protocol.Problem;
import io.balsa.protocol.ProblemException;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;

/**
 * The live page, at {@code /}. Its files hold no data: they ask {@code /v1} as the user who looks
 * at them. Nothing is loaded from elsewhere, and the browser is told to see to that. All URLs in
 * the files are relative, so that a proxy can serve the page below a path prefix.
 */
final class PageResource {
  private static final int OK = 200;
  private static final String INDEX = "index.html";
  private static final Set<String> FILES =
      Set.of(
          "page.css",
          "icon.svg",
          "main.js",
          "elements.js",
          "update.js",
          "focus.js",
          "outcomes.js",
          "api.js",
          "cluster.js",
          "health.js",
          "managed.js",
          "changes.js",
          "charts.js",
          "job-actions.js",
          "row-anchor.js",
          "jobs.js",
          "keys.js",
          "listing.js",
          "locks.js",
          "nodes.js",
          "partitions.js",
          "value.js",
          "editor.js",
          "history.js",
          "watch.js",
          "leases.js");
  private static final String CHARTS = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
  private static final Map<String, String> CHART_FILES =
      Map.of("uplot.js", CHARTS + "uPlot.iife.min.js", "uplot.css", CHARTS + "uPlot.min.css");
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
          + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private final Buffer settings;

  PageResource(WebAccess web) {
    this.settings = Buffer.buffer("export const writes = " + web.pageWrites() + ";\n");
  }

  void index(Exchange exchange) {
    exchange.query().end();
    send(exchange, INDEX);
  }

  void file(Exchange exchange) {
    exchange.query().end();
    String name = exchange.pathId();
    if (name.equals("settings.js")) {
      reply(exchange, name, settings);
    } else if (FILES.contains(name) || CHART_FILES.containsKey(name)) {
      send(exchange, name);
    } else {
      throw new ProblemException(Problem.routeNotFound("/page/" + name));
    }
  }

  /** Reads a file and answers with it. */
  private void send(Exchange exchange, String name) {
    String resource = CHART_FILES.getOrDefault(name, "page/" + name);
    exchange.offload(() -> read(resource), file -> reply(exchange, name, file));
  }

  private static Buffer read(String resource) throws IOException {
    // On the module path a class finds only the files of its own jar.
    try (InputStream file =
        resource.startsWith(CHARTS)
            ? PageResource.class.getClassLoader().getResourceAsStream(resource.substring(1))
            : PageResource.class.getResourceAsStream(resource)) {
      Checks.invariant(file != null, "the build left out " + resource);
      return Buffer.buffer(file.readAllBytes());
    }
  }

  private static void reply(Exchange exchange, String name, Buffer file) {
    if (exchange.isOpen()) {
      exchange
          .response()
          .putHeader("Content-Security-Policy", POLICY)
          .putHeader("X-Content-Type-Options", "nosniff")
          .putHeader("Referrer-Policy", "no-referrer")
          .putHeader("Cache-Control", "no-cache"); // The next release may have others.
    }
    exchange.reply(OK, type(name), file);
  }

  private static String type(String name) {
    return switch (name.substring(name.lastIndexOf('.'))) {
      case ".html" -> "text/html; charset=utf-8";
      case ".css" -> "text/css; charset=utf-8";
      case ".svg" -> "image/svg+xml";
      default -> "text/javascript; charset=utf-8";
    };
  }
}
