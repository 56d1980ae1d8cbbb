package io.balsa.net;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Recognizes PKCS12 and JKS key stores by their first bytes, opens them, and lists their keys and
 * trusted certificates.
 */
final class KeyStores {
  private static final int HEAD_BYTES = 9;
  // Matches an ASN.1 SEQUENCE, in any length encoding, that starts with INTEGER 3 (RFC 7292 §4).
  private static final String PKCS12_HEAD = "30([0-7].|80|81..|82.{4}|83.{6}|84.{8})020103.*";
  private static final String JKS_HEAD = "feedfeed.*";

  private KeyStores() {}

  /** Returns a file's key store type, or empty if the file is not a key store. */
  static Optional<String> type(byte[] file) {
    String head = HexFormat.of().formatHex(file, 0, Math.min(file.length, HEAD_BYTES));
    if (head.matches(PKCS12_HEAD)) {
      return Optional.of("PKCS12");
    }
    return head.matches(JKS_HEAD) ? Optional.of("JKS") : Optional.empty();
  }

  /** Opens a file whose {@link #type} is known. A null password skips the encrypted entries. */
  static KeyStore load(byte[] file, char[] password) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(type(file).orElseThrow());
    store.load(new ByteArrayInputStream(file), password);
    return store;
  }

  static KeyStore empty() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  /** The aliases of the private keys. */
  static List<String> keys(KeyStore store) throws KeyStoreException {
    List<String> keys = new ArrayList<>();
    for (String alias : aliases(store)) {
      if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
        keys.add(alias);
      }
    }
    return keys;
  }

  /**
   * Returns the certificates that Java trusts in a store: its certificate entries, and the
   * certificate of each key.
   */
  static List<X509Certificate> trusted(KeyStore store) throws KeyStoreException {
    List<X509Certificate> trusted = new ArrayList<>();
    for (String alias : aliases(store)) {
      if (store.getCertificate(alias) instanceof X509Certificate certificate) {
        trusted.add(certificate);
      }
    }
    return trusted;
  }

  private static List<String> aliases(KeyStore store) throws KeyStoreException {
    return Collections.list(store.aliases()).stream().sorted().toList();
  }
}
