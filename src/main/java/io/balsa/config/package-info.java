/**
 * Reads the configuration of a member: flags override {@code BALSA_*} environment variables, which
 * override a YAML file, which overrides {@code ETCD_*} variables, which override defaults. All
 * settings are checked before anything starts.
 *
 * <p>The caller reads {@link io.balsa.config.Settings} first and makes a {@link
 * io.balsa.config.MemberConfig} from them. Both refuse with a {@link
 * io.balsa.config.BadSettingException}, whose message is one line for the operator: the origin of
 * the value, the value, the rule. Nothing here opens a socket or writes a file.
 *
 * <p>Each setting is a constant of {@link io.balsa.config.Flag}, with its flag, variable, YAML key,
 * help text and default. An unknown variable is no error but {@link
 * io.balsa.config.Settings#unknownVariables reported}, because schedulers add such variables, as
 * Kubernetes does for a service named balsa. An unknown flag or YAML key is an error, unless {@link
 * io.balsa.config.EtcdSettings etcd} has it.
 *
 * <p>Values can be written as for etcd and its tools: booleans as in Go, words in any case, 0 for
 * the default of a quota. An empty variable or YAML key counts as absent. An empty flag is refused,
 * because it usually comes from a shell variable that was not set. {@link io.balsa.config.Spelling}
 * removes quotes for all sources.
 *
 * <p>A value that an earlier release has taken is never refused here, since the member may have
 * data. {@link io.balsa.config.SettingsReview} lists those that are wrong or doubtful, and the
 * caller refuses to found a cluster with a wrong one.
 *
 * <p>Other commands that take a setting of the server read the same sources, and check only what
 * they need: see {@link io.balsa.config.RestoreConfig}.
 *
 * <p>Commands that use a cluster read their options by the same rules: {@link
 * io.balsa.config.Settings#ofCommand} and {@link io.balsa.config.ClientTls}. A client reads its
 * JSON options with {@link io.balsa.config.JsonOptions}.
 *
 * <p>Start with {@link io.balsa.config.Flag}, then {@link io.balsa.config.MemberConfig}.
 */
package io.balsa.config;
