package io.balsa.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMapKeySelector;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.SecretKeySelector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Resolves a container's variables and arguments as the kubelet would, so that tests can check a
 * manifest. The pod is in the namespace {@code storage} and has no zone.
 *
 * @param configMaps values by {@code name/key}
 */
record Kubelet(Container container, String pod, Map<String, String> configMaps) {
  static final String BUCKET = "s3://backups/production";

  Map<String, String> environment() {
    Map<String, String> fields =
        Map.of(
            "metadata.name", pod,
            "metadata.namespace", "storage",
            "spec.nodeName", "ip-10-0-0-1.eu-west-1.compute.internal",
            "metadata.labels['topology.kubernetes.io/zone']", "");
    Map<String, String> environment = new LinkedHashMap<>();
    for (EnvVar variable : container.getEnv()) {
      if (variable.getValueFrom() == null) {
        environment.put(variable.getName(), expanded(variable.getValue(), environment));
      } else if (variable.getValueFrom().getFieldRef() != null) {
        String path = variable.getValueFrom().getFieldRef().getFieldPath();
        assertThat(fields).containsKey(path);
        environment.put(variable.getName(), fields.get(path));
      } else if (variable.getValueFrom().getSecretKeyRef() != null) {
        SecretKeySelector key = variable.getValueFrom().getSecretKeyRef();
        assertThat(DeployFiles.text("../docs/kubernetes.md"))
            .contains("secret generic " + key.getName() + " --from-literal=" + key.getKey() + "=");
        environment.put(variable.getName(), ServerFlags.SECRET);
      } else if (variable.getName().endsWith("_BACKUP_DIR")) {
        ConfigMapKeySelector key = variable.getValueFrom().getConfigMapKeyRef();
        assertThat(key.getOptional()).as("no pod starts without a backup location").isNull();
        assertThat(DeployFiles.text("../docs/kubernetes.md"))
            .contains("configmap " + key.getName() + " --from-literal=" + key.getKey() + "=");
        environment.put(variable.getName(), BUCKET);
      } else {
        ConfigMapKeySelector key = variable.getValueFrom().getConfigMapKeyRef();
        assertThat(key.getOptional()).as("a pod starts without " + key.getName()).isTrue();
        Optional.ofNullable(configMaps.get(key.getName() + "/" + key.getKey()))
            .ifPresent(value -> environment.put(variable.getName(), value));
      }
    }
    return environment;
  }

  List<String> arguments() {
    return container.getArgs().stream().map(each -> expanded(each, environment())).toList();
  }

  private static String expanded(String template, Map<String, String> environment) {
    String text = template;
    for (Map.Entry<String, String> variable : environment.entrySet()) {
      text = text.replace("$(" + variable.getKey() + ")", variable.getValue());
    }
    assertThat(text).doesNotContain("$");
    return text;
  }
}
