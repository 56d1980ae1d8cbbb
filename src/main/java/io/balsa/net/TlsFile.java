package io.balsa.net;

import io.balsa.data.Bytes;
import io.balsa.data.OddCharacters;
import io.balsa.data.PemKeys;
import io.balsa.net.UnusableTlsException.Remedy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * Reads TLS certificates and private keys from a PEM file or a Java key store. The format is
 * detected from the content on every read.
 *
 * @param password the password of a key store and of the key in it; null for none
 */
record TlsFile(Path path, String password) implements TlsSource {
  private static final int MEBIBYTES_MAX = 16;

  @Override
  public Content read() throws UnusableTlsException {
    byte[] content;
    try (InputStream in = Files.newInputStream(path)) {
      content = in.readNBytes((MEBIBYTES_MAX << 20) + 1);
    } catch (NoSuchFileException e) {
      throw new UnusableTlsException(this, "does not exist");
    } catch (AccessDeniedException e) {
      throw new UnusableTlsException(this, "cannot be read: permission denied");
    } catch (IOException e) {
      throw UnusableTlsException.of(this, e);
    }
    if (content.length > MEBIBYTES_MAX << 20) {
      throw new UnusableTlsException(this, "is larger than " + MEBIBYTES_MAX + " MiB");
    }
    return KeyStores.type(content).isPresent()
        ? new Store(this, Bytes.wrap(content))
        : new Pem(this, Bytes.wrap(content));
  }

  @Override
  public String toString() {
    return path.toString();
  }

  private record Pem(TlsFile file, Bytes text) implements Content {
    @Override
    public Identity identity(Content key) throws UnusableTlsException {
      List<X509Certificate> certificates = authorities();
      if (key instanceof Store store) {
        throw new UnusableTlsException(
            store.file(), "is a key store: give it as the certificate, without a key file");
      }
      if (key == null && !PemKeys.hasPrivateKey(text.toArray())) {
        throw new UnusableTlsException(
            file, "has no private key, and needs a key file", Remedy.KEY_FILE);
      }
      return new Identity((key instanceof Pem separate ? separate : this).key(), certificates);
    }

    private PrivateKey key() throws UnusableTlsException {
      try {
        return PemKeys.privateKey(text.toArray());
      } catch (InvalidKeyException e) {
        throw UnusableTlsException.of(file, e);
      }
    }

    @Override
    public List<X509Certificate> authorities() throws UnusableTlsException {
      try {
        return PemKeys.certificates(text.toArray());
      } catch (InvalidKeyException e) {
        throw UnusableTlsException.of(file, e);
      }
    }

    @Override
    public String toString() {
      return file.toString(); // Never print the key.
    }
  }

  private record Store(TlsFile file, Bytes content) implements Content {
    @Override
    public Identity identity(Content key) throws UnusableTlsException {
      if (key != null && !(key instanceof Store same && same.content().equals(content))) {
        throw new UnusableTlsException(file, "is a key store, which takes no separate key file");
      }
      KeyStore store = open(password());
      try {
        List<String> keys = KeyStores.keys(store);
        if (keys.size() != 1) {
          throw new UnusableTlsException(
              file,
              keys.isEmpty()
                  ? "is a key store without a private key"
                  : "must have one private key, but has " + ForeignText.of(keys.toString()));
        }
        if (store.getCertificateChain(keys.get(0)) == null) {
          throw new UnusableTlsException(file, "has a private key without a certificate");
        }
        return Identity.of(
            (KeyStore.PrivateKeyEntry)
                store.getEntry(keys.get(0), new KeyStore.PasswordProtection(password())));
      } catch (UnrecoverableKeyException e) {
        throw password().length == 0
            ? locked()
            : new UnusableTlsException(file, "has a key whose password is not the store's");
      } catch (GeneralSecurityException | RuntimeException e) {
        throw UnusableTlsException.of(file, e);
      }
    }

    @Override
    public List<X509Certificate> authorities() throws UnusableTlsException {
      // As with keytool, certificates that are not encrypted need no password.
      List<X509Certificate> trusted = password().length == 0 ? trusted(open(null)) : List.of();
      if (trusted.isEmpty()) {
        trusted = trusted(open(password()));
      }
      if (trusted.isEmpty()) {
        throw new UnusableTlsException(
            file, "has no certificate that Java trusts: add the CA with keytool -importcert");
      }
      return trusted;
    }

    private List<X509Certificate> trusted(KeyStore store) throws UnusableTlsException {
      try {
        return KeyStores.trusted(store);
      } catch (GeneralSecurityException e) {
        throw UnusableTlsException.of(file, e);
      }
    }

    private char[] password() {
      return file.password() == null ? new char[0] : file.password().toCharArray();
    }

    private KeyStore open(char[] password) throws UnusableTlsException {
      try {
        return KeyStores.load(content.toArray(), password);
      } catch (IOException | GeneralSecurityException | RuntimeException e) {
        throw e.getCause() instanceof UnrecoverableKeyException
            ? locked()
            : new UnusableTlsException(
                file, "is a corrupt or unsupported key store: " + ForeignText.of(e));
      }
    }

    private UnusableTlsException locked() {
      String reason;
      if (password().length == 0) {
        reason = "is a key store that needs a password";
      } else if (file.password().chars().allMatch(c -> c >= ' ' && c <= '~')) {
        reason = "cannot be opened: the password is wrong";
      } else {
        reason =
            "cannot be opened: the password is wrong, or this Java takes only printable ASCII"
                + OddCharacters.hint("the password", file.password());
      }
      return new UnusableTlsException(file, reason, Remedy.PASSWORD);
    }

    @Override
    public String toString() {
      return file.toString(); // Never print the key.
    }
  }
}
