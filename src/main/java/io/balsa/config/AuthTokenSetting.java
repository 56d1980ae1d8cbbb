package io.balsa.config;

import io.balsa.data.PemKeys;
import io.balsa.port.SignedTokens;
import java.io.IOException;
import java.nio.file.Files;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads {@code --auth-token}: how users prove who they are after they logged in. */
final class AuthTokenSetting {
  private static final String RULE =
      "must be simple, or jwt with sign-method=, pub-key= and priv-key= (files), and ttl=,"
          + " separated by commas";
  private static final Duration TTL = Duration.ofMinutes(5); // As etcd.

  private AuthTokenSetting() {}

  /** Signs and checks tokens with the given keys; empty for simple tokens, which need no keys. */
  static Optional<SignedTokens> signedTokens(Setting setting) throws BadSettingException {
    String[] parts = setting.value().strip().split("\\s*,\\s*", -1);
    if (setting.value().equalsIgnoreCase("simple")) {
      return Optional.empty();
    }
    Map<String, String> options = new TreeMap<>();
    for (int i = 1; i < parts.length; i++) {
      int equals = parts[i].indexOf('=');
      if (equals < 0
          || !parts[i].matches("(sign-method|pub-key|priv-key|ttl)=.+")
          || options.put(parts[i].substring(0, equals), parts[i].substring(equals + 1)) != null) {
        throw setting.refused(RULE);
      }
    }
    String method = options.getOrDefault("sign-method", "").toUpperCase(Locale.ROOT);
    if (!parts[0].equalsIgnoreCase("jwt") || !method.matches("(RS|PS|ES|HS)(256|384|512)")) {
      throw setting.refused(RULE + "; sign-method is one of RS, PS, ES, HS with 256, 384 or 512");
    }
    boolean isSecret = method.startsWith("HS");
    Optional<Setting> publicKey =
        isSecret ? Optional.empty() : part(setting, options, "pub-key"); // etcd ignores it too.
    Optional<Setting> privateKey = part(setting, options, "priv-key");
    if (privateKey.isEmpty() && publicKey.isEmpty()) {
      throw setting.refused(
          RULE + "; priv-key is needed, or pub-key where tokens are only checked");
    }
    if (!isSecret) {
      check(method.startsWith("ES") ? "EC" : "RSA", publicKey, privateKey);
    }
    return Optional.of(
        new SignedTokens(
            method,
            content(publicKey),
            content(privateKey),
            ttl(setting, options.get("ttl")).toSeconds(),
            () -> System.currentTimeMillis() / 1_000));
  }

  private static Optional<Setting> part(Setting setting, Map<String, String> options, String name) {
    return Optional.ofNullable(options.get(name))
        .map(value -> new Setting(setting.origin() + " " + name, value, true));
  }

  private static void check(
      String algorithm, Optional<Setting> publicFile, Optional<Setting> privateFile)
      throws BadSettingException {
    PublicKey publicKey = publicFile.isPresent() ? publicFile.get().publicKey() : null;
    if (publicKey != null && !publicKey.getAlgorithm().equals(algorithm)) {
      throw publicFile.get().refused("must be a key for " + algorithm);
    }
    if (privateFile.isPresent()) {
      PrivateKey privateKey = privateFile.get().privateKey(algorithm);
      if (publicKey != null && !PemKeys.isPair(publicKey, privateKey)) {
        throw privateFile.get().refused("must belong to " + publicFile.get().mention());
      }
    }
  }

  /** Null where there is no such key. */
  private static byte[] content(Optional<Setting> key) throws BadSettingException {
    if (key.isEmpty()) {
      return null;
    }
    try {
      return Files.readAllBytes(key.get().file());
    } catch (IOException e) {
      throw key.get().refused("must be a readable file");
    }
  }

  private static Duration ttl(Setting setting, String text) throws BadSettingException {
    return text == null
        ? TTL
        : Duration.ofMillis(
            new Setting(setting.origin() + " ttl", text, true)
                .millis(Duration.ofSeconds(1), Duration.ofDays(3_660)));
  }
}
