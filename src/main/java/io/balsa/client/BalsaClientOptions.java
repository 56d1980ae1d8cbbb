package io.balsa.client;

import io.balsa.config.JsonOptions;
import io.vertx.codegen.annotations.DataObject;
import io.vertx.codegen.annotations.GenIgnore;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.security.KeyStore;
import java.util.List;
import java.util.function.Supplier;

/**
 * The options of an HTTP client: endpoints or seeds, request timeout, TLS and credentials. They are
 * validated by {@link BalsaClient#create}.
 */
@DataObject
public class BalsaClientOptions {
  /** The default endpoint. */
  public static final String ENDPOINT = "http://127.0.0.1:2379";

  /** The default request timeout. */
  public static final long REQUEST_TIMEOUT_MILLIS = 7_000;

  private List<String> endpoints = List.of(ENDPOINT);
  private long requestTimeoutMillis = REQUEST_TIMEOUT_MILLIS;
  private String trustedCaFile;
  private String certFile;
  private String keyFile;
  private String keystorePassword;
  private String truststorePassword;
  private Supplier<KeyStore.PrivateKeyEntry> suppliedCertificate;
  private Supplier<KeyStore> suppliedTrustStore;
  private String user;
  private String password;
  private List<String> seeds;
  private String clusterSecret;
  private String clusterSecretFile;

  /** Creates the default options, for a server on the local host. */
  public BalsaClientOptions() {}

  /** Creates a copy of {@code other}. */
  public BalsaClientOptions(BalsaClientOptions other) {
    endpoints = other.endpoints;
    requestTimeoutMillis = other.requestTimeoutMillis;
    trustedCaFile = other.trustedCaFile;
    certFile = other.certFile;
    keyFile = other.keyFile;
    keystorePassword = other.keystorePassword;
    truststorePassword = other.truststorePassword;
    suppliedCertificate = other.suppliedCertificate;
    suppliedTrustStore = other.suppliedTrustStore;
    user = other.user;
    password = other.password;
    seeds = other.seeds;
    clusterSecret = other.clusterSecret;
    clusterSecretFile = other.clusterSecretFile;
  }

  /**
   * Creates an instance from the JSON form that {@link #toJson} returns. As in a member's options,
   * a list may be one string with commas, a null value selects the default, and the timeout may be
   * a string such as {@code "7s"}, also under the name {@code requestTimeout}. Unknown keys are
   * ignored, unless they resemble an option that is absent.
   *
   * @throws IllegalArgumentException if a value cannot be read, or for a key such as {@code
   *     endpoint} in place of {@code endpoints}; the message names the option
   */
  public BalsaClientOptions(JsonObject json) {
    JsonOptions options = new JsonOptions(json);
    endpoints = options.addresses("endpoints").orElse(endpoints);
    requestTimeoutMillis = options.millis("requestTimeout", REQUEST_TIMEOUT_MILLIS);
    trustedCaFile = options.file("trustedCaFile");
    certFile = options.file("certFile");
    keyFile = options.file("keyFile");
    keystorePassword = options.text("keystorePassword");
    truststorePassword = options.text("truststorePassword");
    user = options.text("user");
    password = options.text("password");
    seeds = options.addresses("seeds").orElse(null);
    clusterSecret = options.text("clusterSecret");
    clusterSecretFile = options.file("clusterSecretFile");
    options.refuseMisspeltKeys();
  }

  /** Returns the members' client URLs. */
  public List<String> getEndpoints() {
    return endpoints;
  }

  /**
   * Sets the members' client URLs, {@code http} or {@code https}, in the order in which they are
   * tried. At least one is required. A URL without a port has port 80 or 443; a host without a
   * scheme and a port has port 2379.
   *
   * @throws NullPointerException if the list or an element is null
   */
  public BalsaClientOptions setEndpoints(List<String> endpoints) {
    this.endpoints = List.copyOf(endpoints);
    return this;
  }

  /** Returns the seeds; null for a client that uses endpoints. */
  public List<String> getSeeds() {
    return seeds;
  }

  /**
   * Makes the client reach the members on their peer port, with the {@linkplain #setClusterSecret
   * cluster secret} in place of endpoints, certificates and a user. It may then do everything, like
   * the client of an embedded member. It learns further members from the cluster.
   *
   * @param seeds as the members' setting: hosts or peer URLs, with port 2380 by default. A name
   *     stands for all its addresses. Null to use the endpoints
   */
  public BalsaClientOptions setSeeds(List<String> seeds) {
    this.seeds = seeds == null ? null : List.copyOf(seeds);
    return this;
  }

  /** Returns the cluster secret; null if it is not set. */
  public String getClusterSecret() {
    return clusterSecret;
  }

  /**
   * Sets the cluster secret, for a client with {@linkplain #setSeeds seeds}. It is never sent.
   * During a rotation, separate the secrets by commas, as for the members.
   */
  public BalsaClientOptions setClusterSecret(String clusterSecret) {
    this.clusterSecret = clusterSecret;
    return this;
  }

  /** Returns the file with the cluster secret; null if it is not set. */
  public String getClusterSecretFile() {
    return clusterSecretFile;
  }

  /** Sets a file with the {@linkplain #setClusterSecret cluster secret}. It is read once. */
  public BalsaClientOptions setClusterSecretFile(String clusterSecretFile) {
    this.clusterSecretFile = clusterSecretFile;
    return this;
  }

  /** Returns the timeout of a request, including its retries. */
  public long getRequestTimeoutMillis() {
    return requestTimeoutMillis;
  }

  /** Sets the timeout of a request, including its retries; at least 1, by default 7,000. */
  public BalsaClientOptions setRequestTimeoutMillis(long requestTimeoutMillis) {
    this.requestTimeoutMillis = requestTimeoutMillis;
    return this;
  }

  /** Returns the file with the trusted CAs; null for the JVM's default trust store. */
  public String getTrustedCaFile() {
    return trustedCaFile;
  }

  /**
   * Sets the file (PEM, PKCS12 or JKS) with the CAs that verify the members' certificates; null for
   * the JVM's default trust store.
   */
  public BalsaClientOptions setTrustedCaFile(String trustedCaFile) {
    this.trustedCaFile = trustedCaFile;
    return this;
  }

  /** Returns the file with the client certificate; null for none. */
  public String getCertFile() {
    return certFile;
  }

  /**
   * Sets the file with the client certificate: PEM, or a key store (PKCS12 or JKS) with one private
   * key; null for none. Without a {@linkplain #setUser user}, requests run as the user in the
   * certificate's common name.
   */
  public BalsaClientOptions setCertFile(String certFile) {
    this.certFile = certFile;
    return this;
  }

  /** Returns the PEM file with the client certificate's private key; null for none. */
  public String getKeyFile() {
    return keyFile;
  }

  /** Sets the PEM file with the client certificate's private key; null for none. */
  public BalsaClientOptions setKeyFile(String keyFile) {
    this.keyFile = keyFile;
    return this;
  }

  /** Returns the password of the certificate file; null if it is not set. */
  public String getKeystorePassword() {
    return keystorePassword;
  }

  /** Sets the password of the certificate file, if that is a key store. */
  public BalsaClientOptions setKeystorePassword(String keystorePassword) {
    this.keystorePassword = keystorePassword;
    return this;
  }

  /** Returns the password of the trusted CA file; null if it is not set. */
  public String getTruststorePassword() {
    return truststorePassword;
  }

  /** Sets the password of the trusted CA file, if that is a key store. */
  public BalsaClientOptions setTruststorePassword(String truststorePassword) {
    this.truststorePassword = truststorePassword;
    return this;
  }

  /**
   * Takes the certificate and the CAs from the application, in place of files. The suppliers are
   * called on worker threads every second, and new connections use what they return. They are not
   * part of the JSON form.
   *
   * @param certificate the private key with its chain; null for none
   * @param trustStore the CAs that verify the members' certificates; null for none
   */
  @GenIgnore
  public BalsaClientOptions supplyTls(
      Supplier<KeyStore.PrivateKeyEntry> certificate, Supplier<KeyStore> trustStore) {
    suppliedCertificate = certificate;
    suppliedTrustStore = trustStore;
    return this;
  }

  /** Returns the certificate of {@link #supplyTls}; null for none. */
  @GenIgnore
  public Supplier<KeyStore.PrivateKeyEntry> suppliedCertificate() {
    return suppliedCertificate;
  }

  /** Returns the trust store of {@link #supplyTls}; null for none. */
  @GenIgnore
  public Supplier<KeyStore> suppliedTrustStore() {
    return suppliedTrustStore;
  }

  /** Returns the user name; null for anonymous access. */
  public String getUser() {
    return user;
  }

  /**
   * Sets the user name; null for anonymous access. The client logs in when it first needs a token,
   * and again when the token is rejected. With a wrong name or password, requests are refused as
   * {@code login-refused}.
   */
  public BalsaClientOptions setUser(String user) {
    this.user = user;
    return this;
  }

  /** Returns the user's password; null if it is not set. */
  public String getPassword() {
    return password;
  }

  /** Sets the user's password; null is treated as an empty password. */
  public BalsaClientOptions setPassword(String password) {
    this.password = password;
    return this;
  }

  /** Returns the JSON form of the options that are set, including the passwords and the secret. */
  public JsonObject toJson() {
    JsonObject json =
        new JsonObject()
            .put("endpoints", new JsonArray(List.copyOf(endpoints)))
            .put("requestTimeoutMillis", requestTimeoutMillis);
    if (trustedCaFile != null) {
      json.put("trustedCaFile", trustedCaFile);
    }
    if (certFile != null) {
      json.put("certFile", certFile);
    }
    if (keyFile != null) {
      json.put("keyFile", keyFile);
    }
    if (keystorePassword != null) {
      json.put("keystorePassword", keystorePassword);
    }
    if (truststorePassword != null) {
      json.put("truststorePassword", truststorePassword);
    }
    if (user != null) {
      json.put("user", user);
    }
    if (password != null) {
      json.put("password", password);
    }
    if (seeds != null) {
      json.put("seeds", new JsonArray(List.copyOf(seeds)));
    }
    if (clusterSecret != null) {
      json.put("clusterSecret", clusterSecret);
    }
    if (clusterSecretFile != null) {
      json.put("clusterSecretFile", clusterSecretFile);
    }
    return json;
  }
}
