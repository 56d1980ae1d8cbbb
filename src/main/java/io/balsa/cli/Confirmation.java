package io.balsa.cli;

import io.balsa.data.Text;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.Charset;

/** Prompts the user for confirmation before a command destroys data. */
final class Confirmation {
  static final String OPTION = "--yes";
  static final String HELP = "Do not ask for confirmation.";

  private static final String CONSENT = "yes";

  private Confirmation() {}

  /** Throws unless the user types "yes". Missing input counts as a refusal. */
  static void require(Streams streams, PrintWriter prompt) throws CommandException {
    prompt.print(Text.format("Type %s to continue: ", CONSENT));
    prompt.flush();
    String line;
    try {
      line =
          new BufferedReader(new InputStreamReader(streams.in(), Charset.defaultCharset()))
              .readLine();
    } catch (IOException e) {
      throw new CommandException("cannot read the answer: " + e.getMessage());
    }
    if (line == null || !line.strip().equals(CONSENT)) {
      throw new CommandException("not confirmed, nothing was changed");
    }
  }
}
