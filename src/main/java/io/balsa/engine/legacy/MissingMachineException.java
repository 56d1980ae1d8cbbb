package io.balsa.engine.legacy;

import io.balsa.data.InvariantException;
import io.balsa.data.Text;
import java.util.List;

/** An entry needs a version of a machine that is not installed here. Nothing was applied. */
public final class MissingMachineException extends InvariantException {
  private static final long serialVersionUID = 1L;

  MissingMachineException(String machine, int version, List<Integer> installed) {
    super(
        Text.format(
            "the cluster runs version %d of machine %s, but %s: install version %d with addMachine or the setting machines. It is needed to replay the log of Balsa 0.3.0, until the cluster version has risen",
            version,
            machine,
            installed.isEmpty() ? "it is not installed" : "the installed versions are " + installed,
            version));
  }
}
