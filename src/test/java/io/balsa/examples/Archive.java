package io.balsa.examples;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.springframework.beans.factory.annotation.Value;

/** The client of an external resource, which refuses a fencing token lower than one it has seen. */
class Archive {
  private final String url;

  Archive(@Value("${archive.url}") String url) {
    this.url = url;
  }

  long lastReport(long token) {
    return Long.parseLong(call("/last/" + token + "/0"));
  }

  void addReport(long number, long token) {
    call("/add/" + token + "/" + number);
  }

  private String call(String path) {
    try (InputStream body = URI.create(url + path).toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
