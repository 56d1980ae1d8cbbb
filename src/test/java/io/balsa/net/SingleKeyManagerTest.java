package io.balsa.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kit.TestIdentity;
import java.security.Principal;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.api.Test;

class SingleKeyManagerTest {
  @Test
  void offersItsKeyUnlessOnlyOtherAuthoritiesAreAccepted() throws Exception {
    TestIdentity root = TestIdentity.root("root", 9);
    TestIdentity issuer = root.issuer("issuer", 9);
    TestIdentity leaf = issuer.leaf("leaf", 9);
    TestIdentity other = TestIdentity.root("other", 9);
    X509ExtendedKeyManager manager =
        (X509ExtendedKeyManager)
            SingleKeyManager.factory(
                    leaf.entry().getPrivateKey(), List.of(leaf.certificate(), issuer.certificate()))
                .getKeyManagers()[0];

    assertThat(manager.getPrivateKey(alias(manager))).isEqualTo(leaf.entry().getPrivateKey());
    assertThat(manager.getCertificateChain(alias(manager, other, root)))
        .containsExactly(leaf.certificate(), issuer.certificate());
    assertThat(alias(manager, other)).isNull();
  }

  private static String alias(X509ExtendedKeyManager manager, TestIdentity... accepted) {
    Principal[] issuers =
        Stream.of(accepted)
            .map(each -> each.certificate().getSubjectX500Principal())
            .toArray(Principal[]::new);
    return manager.chooseEngineClientAlias(new String[] {"EC"}, issuers, null);
  }
}
