package io.balsa.names.tls;

import io.netty.handler.ssl.CipherSuiteConverter;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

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

  /**
   * Translates the options of a Spring Boot SSL bundle. A web server may share the bundle, so
   * OpenSSL's names count too, and entries that Balsa cannot use are skipped if others remain.
   *
   * @param keyAlgorithm the algorithm of a listening port's key; null for a client
   * @throws GeneralSecurityException if the options allow no connection
   */
  public static TlsRules parse(String[] protocolNames, String[] cipherNames, String keyAlgorithm)
      throws GeneralSecurityException {
    List<String> known = DEFAULT.protocols();
    List<String> given = split(protocolNames);
    List<String> protocols =
        given.isEmpty() ? known : given.stream().filter(known::contains).toList();
    if (protocols.isEmpty()) {
      throw new GeneralSecurityException(
          "options.enabled-protocols: found " + given + ", expected at least one of " + known);
    }
    // Only the suites of TLS 1.2 have "WITH" in their names, and only they depend on the key.
    String signature = keyAlgorithm == null ? "" : keyAlgorithm.equals("RSA") ? "_RSA_" : "_ECDSA_";
    Predicate<String> fits =
        name ->
            name.contains("_WITH_")
                ? protocols.contains("TLSv1.2") && name.contains(signature)
                : protocols.contains("TLSv1.3") && !name.endsWith("_SCSV");
    SSLContext jdk = SSLContext.getInstance("TLS");
    jdk.init(null, new TrustManager[0], null);
    List<String> suites = List.of(jdk.getSupportedSSLParameters().getCipherSuites());
    List<String> names = split(cipherNames);
    List<String> ciphers =
        names.stream()
            .map(name -> suites.contains(name) ? name : CipherSuiteConverter.toJava(name, "TLS"))
            .filter(name -> name != null && suites.contains(name) && fits.test(name))
            .toList();
    if (ciphers.isEmpty() && !names.isEmpty()) {
      throw new GeneralSecurityException(
          "options.ciphers: found "
              + names
              + ", expected at least one of "
              + suites.stream().filter(fits).toList());
    }
    return new TlsRules(protocols, ciphers);
  }

  /** Tomcat also accepts lists such as {@code TLSv1.2+TLSv1.3}, and ciphers between colons. */
  private static List<String> split(String[] values) {
    return Stream.ofNullable(values)
        .flatMap(Stream::of)
        .flatMap(value -> Stream.of(value.split("[:+]")))
        .toList();
  }
}
