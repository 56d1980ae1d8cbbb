package io.balsa.verticle.peer;

import io.balsa.data.Text;
import io.balsa.net.ForeignText;
import io.netty.util.NetUtil;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The names that a member's certificate must have, as in etcd: one of the common names, or one of
 * the host names among its alternative names. If both lists are empty, any certificate of the
 * authority is accepted.
 */
public record AllowedNames(List<String> commonNames, List<String> hostnames) {
  /** Accepts any certificate of the authority. */
  public static final AllowedNames ANY = new AllowedNames(List.of(), List.of());

  private static final int DNS_NAME = 2; // RFC 5280 §4.2.1.6, as the JDK numbers them.
  private static final int IP_ADDRESS = 7;

  public AllowedNames {
    commonNames = List.copyOf(commonNames);
    hostnames = List.copyOf(hostnames);
  }

  /**
   * The reason to refuse a peer; empty if it is accepted.
   *
   * @param session null for a connection in cleartext
   */
  Optional<String> refusal(SSLSession session) {
    if (commonNames.isEmpty() && hostnames.isEmpty()) {
      return Optional.empty();
    }
    try {
      return session == null
          ? Optional.of("no certificate in cleartext")
          : refusal((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.of("no certificate");
    }
  }

  Optional<String> refusal(X509Certificate certificate) {
    String subject = ForeignText.of(certificate.getSubjectX500Principal().getName());
    if (!commonNames.isEmpty()) {
      return commonNames.contains(commonName(certificate))
          ? Optional.empty()
          : Optional.of(
              Text.format(
                  "certificate of %s: its common name must be one of %s", subject, commonNames));
    }
    return hostnames.stream().anyMatch(host -> isFor(certificate, host))
        ? Optional.empty()
        : Optional.of(
            Text.format("certificate of %s: it must be for one of %s", subject, hostnames));
  }

  /** The last common name, as in Go; empty if there is none. */
  private static String commonName(X509Certificate certificate) {
    String found = "";
    try {
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        Attribute name = part.toAttributes().get("CN");
        if (name != null) {
          found = String.valueOf(name.get());
        }
      }
    } catch (InvalidNameException e) {
      return "";
    } catch (NamingException e) {
      throw new IllegalStateException("attributes in memory", e);
    }
    return found;
  }

  private static boolean isFor(X509Certificate certificate, String host) {
    String bare = host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    byte[] address = NetUtil.createByteArrayFromIpAddressString(bare);
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      return false;
    }
    return names != null
        && names.stream()
            .anyMatch(
                name ->
                    address == null
                        ? name.get(0).equals(DNS_NAME) && matches((String) name.get(1), bare)
                        : name.get(0).equals(IP_ADDRESS)
                            && Arrays.equals(
                                address,
                                NetUtil.createByteArrayFromIpAddressString((String) name.get(1))));
  }

  /** A star matches any first label (RFC 6125 §6.4.3). */
  private static boolean matches(String certified, String host) {
    String pattern = certified.toLowerCase(Locale.ROOT);
    String name = host.toLowerCase(Locale.ROOT);
    int dot = name.indexOf('.');
    return pattern.equals(name)
        || pattern.startsWith("*.") && dot > 0 && pattern.substring(1).equals(name.substring(dot));
  }
}
