package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.MemberConfig;
import io.balsa.engine.membership.ManagedSettings;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.Volume;
import java.nio.file.Path;

/** What every pod with a member needs, in a server or in an application. */
final class MemberPods {
  private MemberPods() {}

  static void check(PodSpec pod, MemberConfig config, String backupsFile) {
    Container container = pod.getContainers().get(0);
    // Kubernetes' own action, which needs no program in the image.
    assertThat(container.getLifecycle().getPreStop().getSleep().getSeconds()).isEqualTo(5);

    ManagedSettings settings = config.managed().orElseThrow().settings();
    TopologySpreadConstraint nodes = pod.getTopologySpreadConstraints().get(0);
    assertThat(settings.node()).isNotEmpty();
    assertThat(nodes.getTopologyKey()).isEqualTo("kubernetes.io/hostname");
    assertThat(nodes.getWhenUnsatisfiable()).isEqualTo("DoNotSchedule");
    assertThat(nodes.getMinDomains()).isEqualTo(settings.voters());

    PersistentVolumeClaim claim = Manifests.read(backupsFile).only(PersistentVolumeClaim.class);
    Volume volume = pod.getVolumes().get(pod.getVolumes().size() - 1);
    assertThat(volume.getPersistentVolumeClaim().getClaimName())
        .isEqualTo(claim.getMetadata().getName());
    assertThat(container.getVolumeMounts())
        .filteredOn(mount -> mount.getName().equals(volume.getName()))
        .extracting(mount -> Path.of(mount.getMountPath()))
        .containsExactly(config.backups().orElseThrow().directory());
    assertThat(claim.getSpec().getAccessModes()).containsExactly("ReadWriteMany");
    assertThat(claim.getSpec().getResources().getRequests().get("storage").getNumericalAmount())
        .matches(
            bytes ->
                bytes.longValue() / config.limits().quotaBytes()
                    > config.backups().orElseThrow().kept() + settings.voters(),
            "has room for the kept backups, and for a last one of each voter");
  }
}
