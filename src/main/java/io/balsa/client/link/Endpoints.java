package io.balsa.client.link;

import io.balsa.data.Endpoint;
import java.util.List;

/** The members that can be asked, and which of them is: one, as long as it works. Any thread. */
public final class Endpoints {
  private final List<Endpoint> all;
  private int current;

  private Endpoints(List<Endpoint> all) {
    this.all = all;
  }

  /**
   * Begins with the first.
   *
   * @param tls whether one without a scheme is https
   * @throws IllegalArgumentException naming the text that is no endpoint
   */
  public static Endpoints of(List<String> texts, boolean tls) {
    if (texts.isEmpty()) {
      throw new IllegalArgumentException("endpoints: found none, expected one or more");
    }
    return new Endpoints(texts.stream().map(text -> parse(text, tls)).distinct().toList());
  }

  private static Endpoint parse(String text, boolean tls) {
    return Endpoint.ofServer(text, tls)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "endpoints: found '" + text + "', expected " + Endpoint.SERVER_RULE));
  }

  public int count() {
    return all.size();
  }

  public List<Endpoint> all() {
    return all;
  }

  /** Who is asked now. */
  public synchronized Endpoint current() {
    return all.get(current);
  }

  /**
   * Goes on to the next if this one is still the current one: of many requests that found it not
   * working only the first counts.
   */
  synchronized void leave(Endpoint endpoint) {
    if (all.get(current).equals(endpoint)) {
      current = (current + 1) % all.size();
    }
  }

  /** Makes this one the current one. */
  public synchronized void use(Endpoint endpoint) {
    current = all.indexOf(endpoint);
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
