package io.balsa.port;

import io.balsa.data.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * What web pages may do through a browser.
 *
 * @param origins origins whose pages may send requests; {@code *} for all
 * @param hosts host names under which this member may be addressed; {@code *} for any
 * @param urls the member's client URLs, which count as its own origins
 * @param pageWrites whether the member's own page offers to change keys
 */
public record WebAccess(
    List<String> origins, List<String> hosts, List<Endpoint> urls, boolean pageWrites) {
  /** All origins, or all hosts. */
  public static final String ALL = "*";

  /** Only pages of the member itself, under any host name. */
  public static final WebAccess OWN_PAGES = new WebAccess(List.of(), List.of(ALL));

  public WebAccess {
    origins = List.copyOf(origins);
    hosts = List.copyOf(hosts);
    urls = List.copyOf(urls);
  }

  /** Without client URLs, and with a page that only shows. */
  public WebAccess(List<String> origins, List<String> hosts) {
    this(origins, hosts, List.of(), false);
  }

  /** The same for a member with these client URLs. */
  public WebAccess advertisedAs(List<String> clientUrls) {
    return new WebAccess(
        origins,
        hosts,
        clientUrls.stream().map(Endpoint::parse).flatMap(Optional::stream).toList(),
        pageWrites);
  }
}
