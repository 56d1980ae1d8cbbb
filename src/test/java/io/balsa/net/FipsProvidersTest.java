package io.balsa.net;

import static io.balsa.kit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptions;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaClientOptions;
import io.balsa.kit.Await;
import io.balsa.kit.Ports;
import io.balsa.kit.Subprocess;
import io.balsa.kit.TestAuthority;
import io.balsa.kit.TestIdentity;
import io.balsa.kit.TestMember;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECPrivateKey;
import java.security.spec.NamedParameterSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS in a JVM that has no password-based encryption, as with FIPS providers. */
@Tag("slow")
class FipsProvidersTest {
  @ParameterizedTest
  @ValueSource(strings = {"secret", "certificates"})
  void aClusterServesAWrite(String protection, @TempDir Path directory) throws Exception {
    new TestAuthority(directory, "ca").issue("own");

    ProcessBuilder java =
        Subprocess.java(
            "-XX:TieredStopAtLevel=1",
            Application.class.getName(),
            protection,
            directory.toString());
    for (int i = 0; i < 4; i++) { // Two peer ports, then two client ports.
      java.command().add(Integer.toString(Ports.free()));
    }

    assertThat(Subprocess.run(java).ok()).contains("written: 1");
  }

  @Test
  void acceptsAnEdDsaKeyThatIsNamedAfterItsCurve() throws Exception {
    TestIdentity leaf = TestIdentity.root("ca", 9).leaf("own", "Ed25519");
    TlsSource.Identity identity =
        new TlsSource.Identity(
            new NamedAfterCurve((EdECPrivateKey) leaf.entry().getPrivateKey()),
            List.of(leaf.certificate()));
    TlsSource.Content content =
        new TlsSource.Content() {
          @Override
          public TlsSource.Identity identity(TlsSource.Content key) {
            return identity;
          }

          @Override
          public List<X509Certificate> authorities() {
            return List.of();
          }
        };
    TlsSource source = TlsSource.key("own", () -> null);

    TlsMaterial material =
        new TlsMaterial(
            new TlsSources(source, null, null), new TlsMaterial.Reading(content, null, null));

    assertThat(material.chain()).containsExactly(leaf.certificate());
  }

  private record NamedAfterCurve(EdECPrivateKey key) implements EdECPrivateKey {
    @Override
    public String getAlgorithm() {
      return key.getParams().getName();
    }

    @Override
    public String getFormat() {
      return key.getFormat();
    }

    @Override
    public byte[] getEncoded() {
      return key.getEncoded();
    }

    @Override
    public Optional<byte[]> getBytes() {
      return key.getBytes();
    }

    @Override
    public NamedParameterSpec getParams() {
      return key.getParams();
    }
  }

  /** Offers the algorithms of another provider, except for password-based encryption. */
  private static final class WithoutPbe extends Provider {
    WithoutPbe(Provider all) {
      super("WithoutPbe", "1", "no password-based encryption");
      for (Service service : all.getServices()) {
        if (!service.getAlgorithm().contains("PBE")) {
          putService(
              new Service(
                  this,
                  service.getType(),
                  service.getAlgorithm(),
                  service.getClassName(),
                  aliases(all, service),
                  null) {
                @Override
                public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                  return service.newInstance(parameter);
                }
              });
        }
      }
    }

    private static List<String> aliases(Provider all, Service service) {
      String start = "Alg.Alias." + service.getType() + ".";
      return all.stringPropertyNames().stream()
          .filter(
              name ->
                  name.startsWith(start) && all.getProperty(name).equals(service.getAlgorithm()))
          .map(name -> name.substring(start.length()))
          .toList();
    }
  }

  /** Runs two members, with a cluster secret or with certificates on all ports. */
  static final class Application {
    private Application() {}

    public static void main(String[] arguments) {
      removePasswordBasedEncryption();
      boolean hasSecret = arguments[0].equals("secret");
      Path directory = Path.of(arguments[1]);
      String certificate = directory.resolve("own.pem").toString();
      String key = directory.resolve("own.key").toString();
      String ca = directory.resolve("ca.pem").toString();
      String local = hasSecret ? "http://127.0.0.1:" : "https://127.0.0.1:";
      List<BalsaOptions> members = new ArrayList<>();
      for (int i = 0; i < 2; i++) {
        BalsaOptions member =
            new BalsaOptions()
                .setName("n" + i)
                .setDataDir(directory.resolve("n" + i).toString())
                .setListenPeerUrl(local + arguments[2 + i])
                .setListenClientUrls(List.of(local + arguments[4 + i]))
                .setInitialCluster("n0=" + local + arguments[2] + ",n1=" + local + arguments[3]);
        members.add(
            hasSecret
                ? member.setClusterSecret(List.of("Zk3vQ8pLw1XnR7tYb5HcJ2mSd9GfA4eU6oKi0NxVqTs="))
                : member
                    .setCertFile(certificate)
                    .setKeyFile(key)
                    .setTrustedCaFile(ca)
                    .setPeerCertFile(certificate)
                    .setPeerKeyFile(key)
                    .setPeerTrustedCaFile(ca));
      }
      BalsaClientOptions client =
          new BalsaClientOptions().setEndpoints(List.of(local + arguments[4]));
      if (!hasSecret) {
        client.setCertFile(certificate).setKeyFile(key).setTrustedCaFile(ca);
      }
      Vertx vertx = Vertx.vertx();
      try {
        for (TestMember member : TestMember.start(vertx, members)) {
          Await.until("a quorum", () -> await(member.client().get("k").map(true).otherwise(false)));
        }
        long version = await(BalsaClient.create(vertx, client).put("k", "v")).version();
        System.out.println("written: " + version);
      } finally {
        await(vertx.close());
      }
    }

    private static void removePasswordBasedEncryption() {
      Provider jce = Security.getProvider("SunJCE");
      int position = List.of(Security.getProviders()).indexOf(jce) + 1;
      Security.removeProvider(jce.getName());
      Security.insertProviderAt(new WithoutPbe(jce), position);
    }
  }
}
