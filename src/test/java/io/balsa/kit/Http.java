package io.balsa.kit;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;

/** Blocking requests with the JDK's HTTP client, to a server that must respond. */
public final class Http {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();

  private Http() {}

  public static HttpResponse<String> get(int port, String path, String... headers) {
    return send("GET", "http://127.0.0.1:" + port + path, "", headers);
  }

  /**
   * Sends one request.
   *
   * @param headers names and values in turn; one whose value is null is left out
   */
  public static HttpResponse<String> send(
      String method, String url, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url)).method(method, BodyPublishers.ofString(body));
    for (int i = 0; i < headers.length; i += 2) {
      if (headers[i + 1] != null) {
        request.header(headers[i], headers[i + 1]);
      }
    }
    try {
      return CLIENT.send(request.build(), BodyHandlers.ofString());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(method + " " + url, e);
    }
  }

  /** Grants a lease that outlasts a test, and returns its ID. */
  public static String grantLease(String url) {
    return new JsonObject(send("POST", url + "/v1/leases", "{\"ttlSeconds\":900}").body())
        .getString("id");
  }
}
