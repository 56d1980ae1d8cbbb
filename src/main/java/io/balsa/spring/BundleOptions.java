package io.balsa.spring;

import io.balsa.net.TlsRules;
import io.netty.handler.ssl.CipherSuiteConverter;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.springframework.boot.ssl.SslOptions;

/**
 * Translates the protocols and ciphers of an SSL bundle. A web server may share the bundle, so
 * OpenSSL's names count too, and entries that Balsa cannot use are skipped if others remain.
 */
final class BundleOptions {
  private BundleOptions() {}

  /**
   * Returns the rules, or throws {@link GeneralSecurityException} if they allow no connection.
   *
   * @param keyAlgorithm the algorithm of a listening port's key; null for a client
   */
  static TlsRules rules(SslOptions options, String keyAlgorithm) throws GeneralSecurityException {
    List<String> known = TlsRules.DEFAULT.protocols();
    List<String> given = split(options.getEnabledProtocols());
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
    List<String> names = split(options.getCiphers());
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
