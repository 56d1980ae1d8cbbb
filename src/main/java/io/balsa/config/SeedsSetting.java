package io.balsa.config;

import io.balsa.data.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the seeds, which are the addresses at which an instance looks for its peers. They come
 * from {@link Flag#SEEDS} or, if that is not set, from the URLs in {@link Flag#INITIAL_CLUSTER}.
 */
final class SeedsSetting {
  private static final int SEEDS_MAX = 256;

  private SeedsSetting() {}

  /**
   * Returns the seeds, or an empty list if neither setting is given.
   *
   * @param own supplies the default scheme and port
   */
  static List<Endpoint> read(Settings settings, Endpoint own) throws BadSettingException {
    Optional<Setting> seeds = settings.given(Flag.SEEDS);
    Optional<Setting> founders = settings.given(Flag.INITIAL_CLUSTER);
    if (seeds.isEmpty()) {
      return founders.isEmpty() ? List.of() : List.copyOf(founders.get().members().values());
    }
    return read(seeds.get(), own);
  }

  static List<Endpoint> read(Setting seeds, Endpoint own) throws BadSettingException {
    List<Endpoint> urls = new ArrayList<>();
    for (String item : seeds.value().split("[,\\s]+", -1)) {
      if (!item.isEmpty()) {
        urls.add(url(seeds, item, own));
      }
    }
    if (urls.isEmpty() || urls.size() > SEEDS_MAX) {
      throw seeds.refused("must be 1 to " + SEEDS_MAX + " hosts, separated by commas");
    }
    return urls.stream().distinct().toList();
  }

  private static Endpoint url(Setting seeds, String item, Endpoint own) throws BadSettingException {
    String text = item.replaceFirst("/$", "");
    if (text.matches("[0-9a-fA-F.]*(:[0-9a-fA-F.]*){2,}")) { // IPv6 without brackets has no port.
      text = "[" + text + "]";
    }
    Endpoint url =
        Endpoint.ofServer(text.matches(".*:[0-9]+") ? text : text + ":" + own.port(), own.tls())
            .orElseThrow(
                () ->
                    seeds.refused(
                        "must be host, host:port or a URL with nothing after the port, separated by"
                            + " commas: "
                            + BadSettingException.quoted(item)));
    seeds.checkReachable(url, item);
    return url;
  }
}
