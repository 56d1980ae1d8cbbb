package io.balsa.config;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The variables {@code ETCD_*}, by which etcd's units and images configure a member.
 *
 * @param ignored only etcd has these, see {@link EtcdSettings}
 * @param unknown etcd does not have these either
 */
record EtcdVariables(Map<Flag, Setting> settings, List<String> ignored, List<String> unknown) {
  private static final String PREFIX = "ETCD_";
  // Kubernetes adds these to each pod beside a service named etcd or etcd-x.
  private static final Pattern OF_SERVICE =
      Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_.+)?)");

  /**
   * Reads them from all variables.
   *
   * @throws BadSettingException if one must not be ignored, and Balsa does not have it
   */
  static EtcdVariables of(Map<String, String> environment) throws BadSettingException {
    EtcdVariables found =
        new EtcdVariables(new EnumMap<>(Flag.class), new ArrayList<>(), new ArrayList<>());
    for (Map.Entry<String, String> variable : new TreeMap<>(environment).entrySet()) {
      if (variable.getKey().startsWith(PREFIX)) {
        found.take(variable.getKey(), Spelling.unquoted(variable.getValue()));
      }
    }
    return found;
  }

  private void take(String name, String value) throws BadSettingException {
    if (value.isEmpty()
        || OF_SERVICE.matcher(name).matches()
        || Settings.isOfService(name, value)) {
      return;
    }
    String key = name.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
    Optional<Flag> flag = Flag.ofKey(key);
    if (flag.isPresent()) {
      settings.put(flag.get(), new Setting(name, value, true));
    } else if (!EtcdSettings.has(key)) {
      unknown.add(name);
    } else if (EtcdSettings.isIgnored(name, key, value)) {
      ignored.add(name);
    }
  }
}
