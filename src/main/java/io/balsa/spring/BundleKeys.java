package io.balsa.spring;

import io.balsa.names.tls.TlsRules;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.UnrecoverableEntryException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;

/**
 * Supplies Balsa with the private key, trust store, protocols and ciphers of a Spring Boot SSL
 * bundle, and reloads them whenever Spring updates the bundle.
 */
final class BundleKeys {
  private static final Logger LOG = LoggerFactory.getLogger(BundleKeys.class);
  // Deep enough to reach "keystore password was incorrect".
  private static final int CAUSES_MAX = 2;

  /** The contents of a bundle. The key or trust store is null if the bundle lacks it. */
  private record Stores(PrivateKeyEntry key, KeyStore trusted, TlsRules rules) {}

  private final String name;
  private final boolean listens;
  private volatile Stores current;

  private BundleKeys(String name, boolean listens) {
    this.name = name;
    this.listens = listens;
  }

  /**
   * Reads a bundle.
   *
   * @param bundles null if the application has none
   * @param listens whether the bundle is for a listening port, which needs a key
   * @throws IllegalArgumentException if the bundle is missing or unusable
   */
  static BundleKeys of(SslBundles bundles, String name, boolean listens) {
    if (bundles == null) {
      throw new IllegalArgumentException("found '" + name + "', but there is no SslBundles bean");
    }
    SslBundle bundle;
    try {
      bundle = bundles.getBundle(name);
    } catch (NoSuchSslBundleException e) {
      throw new IllegalArgumentException(
          "found '" + name + "', expected one of the SSL bundles " + bundles.getBundleNames(), e);
    }
    BundleKeys keys = new BundleKeys(name, listens);
    keys.current = keys.read(bundle);
    bundles.addBundleUpdateHandler(name, keys::update);
    return keys;
  }

  /**
   * Returns a supplier of the key and its certificate chain, or null if the bundle has no key
   * store.
   */
  Supplier<PrivateKeyEntry> certificate() {
    return current.key() == null ? null : withRules(() -> current.key());
  }

  /** Returns a supplier of the trust store, or null if the bundle has none. */
  Supplier<KeyStore> trustStore() {
    return current.trusted() == null ? null : withRules(() -> current.trusted());
  }

  private <T> Supplier<T> withRules(Supplier<T> value) {
    return new TlsRules.Carrier<>(value, () -> current.rules());
  }

  /**
   * Reloads the bundle. This must not throw, or Spring would skip the bundle's other users, such as
   * the web server.
   */
  private void update(SslBundle bundle) {
    try {
      current = read(bundle);
    } catch (IllegalArgumentException e) {
      LOG.warn("keeping the previous certificate reason=\"{}\"", e.getMessage());
    }
  }

  private Stores read(SslBundle bundle) {
    KeyStore keys;
    KeyStore trusted;
    try {
      keys = bundle.getStores().getKeyStore();
      trusted = bundle.getStores().getTrustStore();
    } catch (RuntimeException e) { // Spring loads the stores lazily.
      throw unusable(e);
    }
    if (keys == null && trusted == null) {
      throw refused("has neither a key store nor a trust store");
    } else if (keys == null && listens) {
      throw refused("has no key store");
    }
    try {
      PrivateKeyEntry key = keys == null ? null : key(bundle, keys);
      String algorithm = listens ? key.getPrivateKey().getAlgorithm() : null;
      SslOptions options = bundle.getOptions();
      TlsRules rules =
          TlsRules.parse(options.getEnabledProtocols(), options.getCiphers(), algorithm);
      return new Stores(key, trusted, rules);
    } catch (UnrecoverableEntryException e) {
      throw refused("has a key whose password is wrong or missing");
    } catch (GeneralSecurityException e) {
      throw unusable(e);
    }
  }

  private IllegalArgumentException unusable(Exception failure) {
    StringBuilder reasons = new StringBuilder(String.valueOf(failure.getMessage()));
    Throwable cause = failure.getCause();
    for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
      if (cause.getMessage() != null && reasons.indexOf(cause.getMessage()) < 0) {
        reasons.append(": ").append(cause.getMessage());
      }
      cause = cause.getCause();
    }
    return refused("cannot be loaded: " + reasons);
  }

  private PrivateKeyEntry key(SslBundle bundle, KeyStore store) throws GeneralSecurityException {
    List<String> aliases = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.entryInstanceOf(alias, PrivateKeyEntry.class)) {
        aliases.add(alias);
      }
    }
    Collections.sort(aliases);
    String alias = bundle.getKey().getAlias();
    if (aliases.isEmpty()) {
      throw refused("has no private key in its key store");
    } else if (alias == null && aliases.size() > 1) {
      throw refused("needs key.alias to choose one of the keys " + aliases);
    } else if (alias != null && !store.entryInstanceOf(alias, PrivateKeyEntry.class)) {
      throw refused("has the key.alias '" + alias + "', expected one of " + aliases);
    }
    String password = bundle.getKey().getPassword();
    if (password == null) {
      password = Objects.requireNonNullElse(bundle.getStores().getKeyStorePassword(), "");
    }
    return (PrivateKeyEntry)
        store.getEntry(
            alias == null ? aliases.get(0) : alias,
            new KeyStore.PasswordProtection(password.toCharArray()));
  }

  private IllegalArgumentException refused(String rule) {
    return new IllegalArgumentException("the SSL bundle '" + name + "' " + rule);
  }
}
