package io.balsa.net;

import java.net.Socket;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.KeyManagerFactorySpi;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Supplies one private key and its certificate chain to TLS handshakes, without using a key store.
 *
 * <p>The JDK's key managers need a key store, which encrypts the key with password-based algorithms
 * that FIPS providers lack.
 *
 * <p>The key is offered for every requested key type. Each TLS provider has its own names for the
 * types, and checks for itself whether the key fits. This class is immutable.
 */
public final class SingleKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "own";

  private final PrivateKey key;
  private final List<X509Certificate> chain;

  private SingleKeyManager(PrivateKey key, List<X509Certificate> chain) {
    this.key = key;
    this.chain = List.copyOf(chain);
  }

  /**
   * Returns an initialized factory whose only key manager presents the given key.
   *
   * @param chain the certificate chain, starting with the key's own certificate
   */
  public static KeyManagerFactory factory(PrivateKey key, List<X509Certificate> chain) {
    return new KeyManagerFactory(new Fixed(new SingleKeyManager(key, chain)), null, "single") {};
  }

  /** Returns the alias, or null if the other end accepts only CAs that are not in the chain. */
  private String alias(Principal[] issuers) {
    boolean isAccepted =
        issuers == null
            || issuers.length == 0
            || chain.stream()
                .map(X509Certificate::getIssuerX500Principal)
                .anyMatch(Arrays.asList(issuers)::contains);
    return isAccepted ? ALIAS : null;
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return alias(issuers) == null ? null : new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return getClientAliases(keyType, issuers);
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return alias(issuers);
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return alias(issuers);
  }

  @Override
  public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return alias(issuers);
  }

  @Override
  public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
    return alias(issuers);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return ALIAS.equals(alias) ? chain.toArray(X509Certificate[]::new) : null;
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return ALIAS.equals(alias) ? key : null;
  }

  private static final class Fixed extends KeyManagerFactorySpi {
    private final KeyManager manager;

    Fixed(KeyManager manager) {
      this.manager = manager;
    }

    @Override
    protected void engineInit(KeyStore store, char[] password) {
      throw new IllegalStateException("the factory has its key already");
    }

    @Override
    protected void engineInit(ManagerFactoryParameters parameters) {
      throw new IllegalStateException("the factory has its key already");
    }

    @Override
    protected KeyManager[] engineGetKeyManagers() {
      return new KeyManager[] {manager};
    }
  }
}
