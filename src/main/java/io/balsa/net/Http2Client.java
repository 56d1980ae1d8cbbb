package io.balsa.net;

import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.TrustOptions;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;

/** How commands connect to the gRPC API of a store, in cleartext or with TLS. */
public final class Http2Client {
  private Http2Client() {}

  /**
   * Options for HTTP/2 alone.
   *
   * @param keys the client certificate; null for none
   * @param trust checks the certificates of servers; null for the authorities of Java
   */
  public static HttpClientOptions options(KeyManagerFactory keys, TrustManagerFactory trust) {
    HttpClientOptions options =
        new HttpClientOptions()
            .setProtocolVersion(HttpVersion.HTTP_2)
            .setHttp2ClearTextUpgrade(false)
            .setUseAlpn(true);
    if (keys != null) {
      options.setKeyCertOptions(KeyCertOptions.wrap(keys));
    }
    if (trust != null) {
      options.setTrustOptions(TrustOptions.wrap(trust));
    }
    return options;
  }

  /** The same for a client that speaks HTTP/2 itself. */
  public static NetClientOptions socketOptions(KeyManagerFactory keys, TrustManagerFactory trust) {
    HttpClientOptions http = options(keys, trust);
    return new NetClientOptions()
        .setUseAlpn(true)
        .setApplicationLayerProtocols(List.of("h2"))
        .setHostnameVerificationAlgorithm("HTTPS")
        .setKeyCertOptions(http.getKeyCertOptions())
        .setTrustOptions(http.getTrustOptions());
  }
}
