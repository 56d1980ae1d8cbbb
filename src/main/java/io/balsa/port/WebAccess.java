package io.balsa.port;

import io.balsa.data.Endpoint;
import java.util.List;
import java.util.Optional;

/**
 * What web pages may do through a browser.
 *
 * @param origins origins whose pages may send requests; {@code *} for all
 * @param hosts host names that the member serves beside its own; {@code *} for any. If the list is
 *     empty, the member serves other names only with TLS or a login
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

  /** Returns whether every request must be for one of the member's own or the listed hosts. */
  public boolean listsHosts() {
    return !hosts.isEmpty() && !hosts.contains(ALL);
  }

  /** Returns whether other hosts need TLS or a login. That is pointless if any page may read. */
  public boolean guardsAgainstRebinding() {
    return hosts.isEmpty() && !origins.contains(ALL);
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
