package io.balsa.discovery;

import io.balsa.data.Endpoint;
import io.balsa.data.Names;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A member in sight of a discovery, by its own account.
 *
 * @param peerUrls for other members, at least one
 * @param clientUrls for clients
 */
public record Sighting(String name, List<String> peerUrls, List<String> clientUrls) {
  private static final int TEXT_CHARACTERS_MAX = 4_096;

  public Sighting {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Reads what another process has announced, with commas between URLs. Any text may be null. */
  static Optional<Sighting> parse(String name, String peerUrls, String clientUrls) {
    List<String> peers = urls(peerUrls);
    return name != null && Names.isName(name) && !peers.isEmpty()
        ? Optional.of(new Sighting(name, peers, urls(clientUrls)))
        : Optional.empty();
  }

  private static List<String> urls(String text) {
    return text == null || text.length() > TEXT_CHARACTERS_MAX
        ? List.of()
        : Stream.of(text.split(",")).filter(url -> Endpoint.parse(url).isPresent()).toList();
  }
}
