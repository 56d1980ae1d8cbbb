package io.balsa.net;

import io.vertx.core.net.SSLOptions;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Limits the TLS versions and cipher suites that one end of a connection accepts.
 *
 * @param ciphers the JDK's names, in order of preference; empty for the default suites
 */
public record TlsRules(List<String> protocols, List<String> ciphers) {
  public static final TlsRules DEFAULT = new TlsRules(List.of("TLSv1.2", "TLSv1.3"), List.of());

  /** Supplies a key or a trust store, and passes rules through the public API along with it. */
  public record Carrier<T>(Supplier<T> value, Supplier<TlsRules> rules) implements Supplier<T> {
    @Override
    public T get() {
      return value.get();
    }
  }

  /** Changes the options, and returns them. */
  public <T extends SSLOptions> T applyTo(T options) {
    options.setEnabledSecureTransportProtocols(Set.copyOf(protocols));
    ciphers.forEach(options::addEnabledCipherSuite);
    return options;
  }
}
