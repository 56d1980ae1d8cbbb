package io.balsa.names.tls;

import io.netty.handler.ssl.CipherSuiteConverter;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Objects;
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

  private static final String GROUP = "[A-Za-z0-9][A-Za-z0-9+.]*"; // Such as HIGH or ECDHE+AESGCM.
  // These groups contain the strongest suites. They and the other groups here have modern suites.
  private static final String WIDE =
      "HIGH|ALL|DEFAULT|AES|AES256|AESGCM|k?ECDHE|k?EECDH|ECDH|TLSv1.2|a?ECDSA|aRSA";
  private static final String WITH_MODERN = WIDE + "|AES128|CHACHA20";
  private static final String MODERN = "TLS_(ECDHE_\\w+_WITH_)?(AES_\\d+_GCM|CHACHA20)_.*";
  private static final List<String> STRONGEST =
      List.of(
          "TLS_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");

  /** Supplies a key or a trust store, and passes rules through the public API along with it. */
  public record Carrier<T>(Supplier<T> value, Supplier<TlsRules> rules) implements Supplier<T> {
    @Override
    public T get() {
      return value.get();
    }
  }

  /**
   * Translates the options of a Spring Boot SSL bundle. A web server may share the bundle, so
   * Tomcat's syntax counts too, and entries that Balsa cannot use are skipped if others remain.
   *
   * @param keyAlgorithm the algorithm of a listening port's key; null for a client
   * @throws GeneralSecurityException if the options allow no connection
   */
  public static TlsRules parse(String[] protocolNames, String[] cipherNames, String keyAlgorithm)
      throws GeneralSecurityException {
    List<String> protocols = protocols(split(protocolNames, "[+ ]|(?=-)"));
    List<String> names = split(cipherNames, "[: ]");
    if (names.isEmpty()) {
      return new TlsRules(protocols, List.of());
    }
    SSLContext jdk = SSLContext.getInstance("TLS");
    jdk.init(null, new TrustManager[0], null);
    List<String> supported = List.of(jdk.getSupportedSSLParameters().getCipherSuites());
    List<String> usable = usable(supported, protocols, keyAlgorithm);
    // Suites for other kinds of key stay, because a member also connects to its peers' ports.
    List<String> ciphers = suites(names).filter(supported::contains).toList();
    if (ciphers.stream().noneMatch(usable::contains)) {
      throw new GeneralSecurityException(
          "options.ciphers: found "
              + names
              + ", expected at least one of "
              + usable
              + "; an excluded group leaves only AES-GCM and ChaCha20");
    }
    return new TlsRules(protocols, ciphers);
  }

  /** Returns the suites with which the protocols and a key of the algorithm allow a connection. */
  private static List<String> usable(
      List<String> suites, List<String> protocols, String keyAlgorithm) {
    // Only the suites of TLS 1.2 have "WITH" in their names, and only they depend on the key.
    String signature = keyAlgorithm == null ? "" : keyAlgorithm.equals("RSA") ? "_RSA_" : "_ECDSA_";
    return suites.stream()
        .filter(
            name ->
                name.contains("_WITH_")
                    ? protocols.contains("TLSv1.2") && name.contains(signature)
                    : protocols.contains("TLSv1.3") && !name.endsWith("_SCSV"))
        .toList();
  }

  private static List<String> protocols(List<String> given) throws GeneralSecurityException {
    boolean isAll = given.isEmpty() || given.stream().anyMatch("all"::equalsIgnoreCase);
    List<String> protocols =
        DEFAULT.protocols().stream()
            .filter(name -> isAll || given.contains(name))
            .filter(name -> !given.contains("-" + name))
            .toList();
    if (protocols.isEmpty()) {
      throw new GeneralSecurityException(
          "options.enabled-protocols: found "
              + given
              + ", expected at least one of "
              + DEFAULT.protocols());
    }
    return protocols;
  }

  /**
   * Returns the JDK's names of the suites. Only OpenSSL can evaluate its groups, so they are read
   * narrowly. A group allows the strongest suites if it has them, and excluding a group of old
   * suites leaves only modern suites.
   */
  private static Stream<String> suites(List<String> entries) throws GeneralSecurityException {
    List<String> excluded =
        entries.stream()
            .filter(entry -> entry.matches("[!-].+"))
            .map(entry -> jdkName(entry.substring(1)))
            .toList();
    if (excluded.stream().anyMatch(name -> isIntersectionOf(name, WITH_MODERN))) {
      throw new GeneralSecurityException(
          "options.ciphers: found "
              + entries
              + ", which excludes a group of modern suites: name the allowed suites instead");
    }
    boolean excludesGroup = excluded.stream().anyMatch(name -> name.matches(GROUP));
    return entries.stream()
        .flatMap(
            entry -> isIntersectionOf(entry, WIDE) ? strongestOf(entry) : Stream.of(jdkName(entry)))
        .filter(name -> !excluded.contains(name) && (!excludesGroup || name.matches(MODERN)))
        .distinct();
  }

  private static Stream<String> strongestOf(String group) {
    return STRONGEST.stream()
        .filter(name -> !(group.contains("aRSA") && name.contains("_ECDSA_")))
        .filter(name -> !(group.contains("ECDSA") && name.contains("_RSA_")));
  }

  private static boolean isIntersectionOf(String entry, String groups) {
    return Stream.of(entry.split("\\+", -1)).allMatch(group -> group.matches(groups));
  }

  private static String jdkName(String name) {
    return name.contains("-")
        ? Objects.requireNonNullElse(CipherSuiteConverter.toJava(name, "TLS"), name)
        : name;
  }

  private static List<String> split(String[] values, String separator) {
    return Stream.ofNullable(values)
        .flatMap(Stream::of)
        .flatMap(value -> Stream.of(value.split(separator)))
        .filter(entry -> !entry.isEmpty())
        .toList();
  }
}
