package io.balsa.net;

import io.balsa.names.tls.TlsRules;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/**
 * Gets a TLS key or trust store from a supplier in the application, instead of from a file. Each
 * read calls the supplier again, so the application can rotate certificates without a restart.
 */
final class SuppliedTls implements TlsSource {
  private interface Reader {
    Identity read() throws KeyStoreException;
  }

  private final String name;
  private final Supplier<?> supplier;
  private final Reader reader;

  private SuppliedTls(String name, Supplier<?> supplier, Reader reader) {
    this.name = name;
    this.supplier = supplier;
    this.reader = reader;
  }

  static SuppliedTls key(String name, Supplier<KeyStore.PrivateKeyEntry> entry) {
    return new SuppliedTls(name, entry, () -> Identity.of(present(entry)));
  }

  static SuppliedTls trustStore(String name, Supplier<KeyStore> store) {
    return new SuppliedTls(
        name, store, () -> new Identity(null, KeyStores.trusted(present(store))));
  }

  private static <T> T present(Supplier<T> supplier) throws KeyStoreException {
    T value = supplier.get();
    if (value == null) {
      throw new KeyStoreException("its supplier returned null");
    }
    return value;
  }

  @Override
  public Content read() throws UnusableTlsException {
    try {
      TlsRules rules =
          supplier instanceof TlsRules.Carrier<?> own ? own.rules().get() : TlsRules.DEFAULT;
      return new Reading(this, reader.read(), rules);
    } catch (KeyStoreException | RuntimeException e) { // A supplier may throw anything.
      throw UnusableTlsException.of(this, e);
    }
  }

  private record Reading(TlsSource source, Identity found, TlsRules rules) implements Content {
    @Override
    public Identity identity(Content key) {
      return found;
    }

    @Override
    public List<X509Certificate> authorities() throws UnusableTlsException {
      if (found.certificates().isEmpty()) {
        throw new UnusableTlsException(source, "has no trusted certificate");
      }
      return found.certificates();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
