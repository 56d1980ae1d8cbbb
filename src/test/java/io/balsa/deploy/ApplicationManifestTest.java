package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.BalsaOptionsAccess;
import io.balsa.config.MemberConfig;
import io.balsa.jdk.MemberSettings;
import io.balsa.jdk.SettingsAccess;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The StatefulSet of an application that embeds its members. */
@Tag("extended")
class ApplicationManifestTest {
  private static final String PREFIX = "BALSA_MEMBER_";

  @TempDir private Path volume;

  @Test
  void itsPodsFoundOneClusterOnTheirVolumesUnderTheNamesOfTheHeadlessService() {
    Manifests manifests = new Manifests();
    manifests.add(DeployFiles.text("kubernetes/application.yaml"));
    StatefulSet set = manifests.only(StatefulSet.class);
    Service peers = manifests.only(Service.class);
    Container container = set.getSpec().getTemplate().getSpec().getContainers().get(0);
    assertThat(peers.getMetadata().getName()).isEqualTo(set.getSpec().getServiceName());
    assertThat(peers.getSpec().getSelector())
        .isEqualTo(set.getSpec().getTemplate().getMetadata().getLabels());
    assertThat(peers.getSpec().getPublishNotReadyAddresses()).isTrue();

    Set<Long> clusters = new HashSet<>();
    for (int i = 0; i < set.getSpec().getReplicas(); i++) {
      String pod = set.getMetadata().getName() + "-" + i;
      MemberConfig config = config(container, pod);

      clusters.add(config.initialCluster().clusterId());
      assertThat(config.initialCluster().members()).hasSize(set.getSpec().getReplicas());
      assertThat(config.dataDir()).startsWithRaw(volume);
      assertThat(config.advertisePeerUrls())
          .containsExactly(
              "http://%s.%s:%d"
                  .formatted(pod, peers.getMetadata().getName(), config.listenPeerUrl().port()));
    }
    assertThat(clusters).hasSize(1);
  }

  private MemberConfig config(Container container, String pod) {
    MemberSettings settings = new MemberSettings();
    String mount = container.getVolumeMounts().get(0).getMountPath();
    for (EnvVar variable : container.getEnv()) {
      if (variable.getName().startsWith(PREFIX)) {
        String value = variable.getValue() == null ? pod : variable.getValue();
        settings.set(
            variable
                .getName()
                .substring(PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '-'),
            value.replace("$(" + PREFIX + "NAME)", pod).replace(mount, volume.toString()));
      }
    }
    return BalsaOptionsAccess.config(SettingsAccess.options(settings));
  }
}
